//! Hashes and checks passwords with argon2id. One check takes about 30 ms and 19 MiB of memory. So only one or two
//! checks run at a time, on tokio's blocking threads, and each IP address can have at most eight pending requests.

use std::net::IpAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use argon2::password_hash;
use argon2::password_hash::phc::{Output, PasswordHash as ParsedHash, Salt};
use argon2::{Algorithm, Argon2, Block, Params, Version};
use chat_common::listen::{CountedConnection, Counts};
use chat_protocol::fact::PasswordHash;
use chat_protocol::password::{PASSWORD_CHARS_MIN, Password};
use chat_protocol::{ErrorCode, Refusal};
use tokio::sync::Semaphore;
use tokio::time::{Instant, sleep_until};

/// Returns how many passwords may be hashed at the same time: two, or one on a machine with fewer than four cores. The
/// limit keeps a flood of wrong passwords from taking the CPU time that messages need.
fn hashing_max() -> usize {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    (cores / 2).clamp(1, 2)
}

/// Maximum hashing requests, queued or running, per client IP address.
const WAITING_PER_ADDRESS: usize = 8;

/// Maximum sign-ins of all addresses that wait for their check. Without this limit, a flood from many addresses would
/// leave a queue that takes minutes after the flood has ended.
const SIGN_INS_WAITING_MAX: usize = 24;

/// After a wrong password, the next sign-in waits this many times as long as the check took. So a flood of wrong
/// passwords takes a sixth of a core at most, and hardly delays messages.
const REST_FACTOR: u32 = 5;

/// Time until the next sign-in if a client abandons its check: about as long as a check and the rest after it.
const ABANDONED_REST: Duration = Duration::from_millis(180);

/// Memory of one hash in KiB, and the number of passes, as the OWASP Password Storage Cheat Sheet recommends.
const MEMORY_KIB: u32 = 19 * 1024;
const PASSES: u32 = 2;

/// glibc keeps a freed block for the thread, unless it has more than 32 MiB. Pages that argon2 does not touch cost nothing.
const RESERVED_KIB: usize = 33 * 1024;

/// The retry delay for a client whose IP address has too many pending requests, in milliseconds.
const BUSY_RETRY_MS: u64 = 1_000;

#[derive(Debug)]
pub struct Passwords {
    slots: Arc<Semaphore>,
    waiting: Counts,
    /// The places in the queue of sign-ins.
    sign_ins: Semaphore,
    /// The earliest time at which the next sign-in is checked. A sign-in holds this lock during its check.
    next_sign_in: tokio::sync::Mutex<Instant>,
    /// The value of `--password-min`.
    chars_min: OnceLock<usize>,
}

/// The memory in which argon2 works.
#[derive(Default)]
struct Memory(Vec<Block>);

impl Default for Passwords {
    fn default() -> Passwords {
        Passwords {
            slots: Arc::new(Semaphore::new(hashing_max())),
            waiting: Counts::default(),
            sign_ins: Semaphore::new(SIGN_INS_WAITING_MAX),
            next_sign_in: tokio::sync::Mutex::new(Instant::now()),
            chars_min: OnceLock::new(),
        }
    }
}

impl Passwords {
    /// Takes the value of `--password-min`.
    pub(crate) fn prepare(&self, chars_min: Option<u8>) {
        if let Some(chars) = chars_min {
            self.chars_min.get_or_init(|| chars.into());
        }
    }

    /// Returns the least length of a new password.
    pub(crate) fn chars_min(&self) -> usize {
        self.chars_min.get().copied().unwrap_or(PASSWORD_CHARS_MIN)
    }

    /// Returns the hash of a new password.
    ///
    /// # Errors
    /// `rate_limited`, if this IP address has too many pending requests; `internal`, if the hashing fails.
    pub async fn hash(&self, password: Password, from: IpAddr) -> Result<PasswordHash, Refusal> {
        self.run(self.wait_for(from)?, move |memory| memory.hash(&password))
            .await?
    }

    /// Returns the index of the first hash that matches the password. If `hashes` is empty, this function hashes the
    /// password anyway. So the response time does not reveal whether a user exists.
    ///
    /// # Errors
    /// `rate_limited`, if this IP address has too many pending requests; `internal`, if the hashing fails.
    pub async fn find(
        &self,
        password: Password,
        hashes: Vec<PasswordHash>,
        from: IpAddr,
    ) -> Result<Option<usize>, Refusal> {
        self.run(self.wait_for(from)?, move |memory| {
            memory.find(&password, &hashes)
        })
        .await?
    }

    /// Does the same as [`Passwords::find`] for a sign-in, which any stranger can request. Sign-ins have their own queue,
    /// so that a flood of them does not hold up people who choose a new password.
    ///
    /// # Errors
    /// `rate_limited`, if too many sign-ins are pending; `internal`, if the hashing fails.
    pub async fn find_for_sign_in(
        &self,
        password: Password,
        hashes: Vec<PasswordHash>,
        from: IpAddr,
    ) -> Result<Option<usize>, Refusal> {
        let waiting = self.wait_for(from)?;
        let _place = self
            .sign_ins
            .try_acquire()
            .map_err(|_| busy("at this node"))?;
        let mut next_sign_in = self.next_sign_in.lock().await;
        sleep_until(*next_sign_in).await;
        let began = Instant::now();
        // This value stays if the client disconnects during the check, and the caller drops this future.
        let earlier = std::mem::replace(&mut *next_sign_in, began + ABANDONED_REST);
        let found = self
            .run(waiting, move |memory| memory.find(&password, &hashes))
            .await??;
        *next_sign_in = match found {
            Some(_) => earlier,
            None => Instant::now() + began.elapsed() * REST_FACTOR,
        };
        Ok(found)
    }

    async fn run<T: Send + 'static>(
        &self,
        waiting: CountedConnection,
        work: impl FnOnce(&mut Memory) -> T + Send + 'static,
    ) -> Result<T, Refusal> {
        let slot = Arc::clone(&self.slots).acquire_owned().await;
        let slot = slot.map_err(|_| failed())?;
        let working = tokio::task::spawn_blocking(move || {
            // The hashing continues even if the client disconnects. So this closure owns the guards, and the request
            // counts towards the limits until the hashing is done.
            let _counted = (waiting, slot);
            work(&mut Memory::default())
        });
        working.await.map_err(|_| failed())
    }

    /// Counts one pending request towards the limit of its address, until the result is dropped.
    fn wait_for(&self, address: IpAddr) -> Result<CountedConnection, Refusal> {
        let counted = self.waiting.enter(address, WAITING_PER_ADDRESS);
        counted.ok_or_else(|| busy("from this address"))
    }
}

impl Memory {
    fn hash(&mut self, password: &Password) -> Result<PasswordHash, Refusal> {
        let mut random = [0; 16];
        getrandom::fill(&mut random).map_err(|_| failed())?;
        let salt = Salt::new(&random).map_err(|_| failed())?;
        let params = Params::new(MEMORY_KIB, PASSES, 1, None).map_err(|_| failed())?;
        let mut hash = ParsedHash {
            algorithm: Algorithm::Argon2id.ident(),
            version: Some(Version::V0x13.into()),
            params: (&params).try_into().map_err(|_| failed())?,
            salt: Some(salt),
            hash: None,
        };
        hash.hash = Some(self.output(&hash, password).map_err(|_| failed())?);
        Ok(PasswordHash(hash.to_string()))
    }

    fn find(
        &mut self,
        password: &Password,
        hashes: &[PasswordHash],
    ) -> Result<Option<usize>, Refusal> {
        // An erased hash takes as long as a missing user.
        if hashes.iter().all(|hash| hash.0.is_empty()) {
            return self.hash(password).map(|_| None);
        }
        Ok(hashes.iter().position(|hash| self.matches(hash, password)))
    }

    fn matches(&mut self, hash: &PasswordHash, password: &Password) -> bool {
        // Outputs are compared in constant time.
        ParsedHash::new(&hash.0).is_ok_and(|hash| {
            let output = self.output(&hash, password);
            output.is_ok_and(|output| Some(output) == hash.hash)
        })
    }

    /// Hashes the password with the salt and the settings of `like`, so that hashes with other settings than this
    /// node's stay valid.
    fn output(&mut self, like: &ParsedHash, password: &Password) -> password_hash::Result<Output> {
        let params = Params::try_from(like)?;
        let version = like.version.map(Version::try_from).transpose()?;
        let salt = like.salt.ok_or(password_hash::Error::SaltInvalid)?;
        let length = params.output_len().unwrap_or(Params::DEFAULT_OUTPUT_LEN);
        if self.0.len() < params.block_count() {
            self.0 = Vec::with_capacity(RESERVED_KIB);
            self.0.resize(params.block_count(), Block::default());
        }
        let algorithm = Algorithm::try_from(like.algorithm.as_str())?;
        let argon2 = Argon2::new(algorithm, version.unwrap_or_default(), params);
        let mut output = vec![0; length];
        argon2.hash_password_into_with_memory(
            password.as_bytes(),
            &salt,
            &mut output,
            &mut self.0,
        )?;
        Ok(Output::new(&output)?)
    }
}

fn busy(place: &str) -> Refusal {
    let message = format!("too many sign-ins {place}; try again in a moment");
    Refusal {
        retry_after_ms: Some(BUSY_RETRY_MS),
        ..Refusal::new(ErrorCode::RateLimited, message)
    }
}

fn failed() -> Refusal {
    Refusal::new(ErrorCode::Internal, "the password could not be checked")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn password(text: &str) -> Password {
        Password::parse(text).unwrap()
    }

    #[tokio::test]
    async fn only_the_right_password_matches_its_hash() {
        let passwords = Passwords::default();
        let from = IpAddr::from([192, 0, 2, 1]);
        let one = passwords.hash(password("tea at four"), from).await.unwrap();
        let again = passwords.hash(password("tea at four"), from).await.unwrap();
        assert!(
            one.0.starts_with("$argon2id$v=19$m=19456,t=2,p=1$"),
            "{}",
            one.0
        );
        assert_ne!(one, again, "each hash has its own salt");
        let hashes = vec![PasswordHash("damaged".into()), one];
        let found = passwords
            .find(password("tea at four"), hashes.clone(), from)
            .await;
        assert_eq!(found, Ok(Some(1)));
        let found = passwords.find(password("tea at five"), hashes, from).await;
        assert_eq!(found, Ok(None));
    }

    #[tokio::test]
    async fn checks_agree_with_the_library() {
        use argon2::{PasswordHasher, PasswordVerifier};
        let passwords = Passwords::default();
        let from = IpAddr::from([192, 0, 2, 1]);
        passwords
            .hash(password("coffee at nine"), from)
            .await
            .unwrap();
        let ours = passwords.hash(password("tea at four"), from).await.unwrap();
        let ours = ParsedHash::new(&ours.0).unwrap();
        assert_eq!(
            Argon2::default().verify_password(b"tea at four", &ours),
            Ok(())
        );

        let small = Argon2::from(Params::new(64, 3, 2, Some(24)).unwrap());
        let theirs = small
            .hash_password_with_salt(b"tea at four", b"sixteen bytes ok")
            .unwrap();
        let hashes = vec![
            PasswordHash(String::new()),
            PasswordHash(theirs.to_string()),
        ];
        let found = passwords.find(password("tea at four"), hashes, from).await;
        assert_eq!(found, Ok(Some(1)));
    }

    #[tokio::test]
    async fn a_client_that_leaves_frees_no_place_while_its_password_is_still_hashed() {
        let passwords = Passwords::default();
        let from = IpAddr::from([192, 0, 2, 1]);
        let (begun, has_begun) = tokio::sync::oneshot::channel();
        let (end, may_end) = std::sync::mpsc::sync_channel::<()>(1);
        let work = move |_: &mut Memory| {
            begun.send(()).unwrap();
            may_end.recv().unwrap();
        };
        tokio::select! {
            _ = passwords.run(passwords.wait_for(from).unwrap(), work) => panic!("the work has not ended"),
            _ = has_begun => {}
        }
        assert_eq!(passwords.slots.available_permits(), hashing_max() - 1);
        let is_counted = || passwords.waiting.enter(from, 1).is_none();
        assert!(is_counted());
        end.send(()).unwrap();
        let all = u32::try_from(hashing_max()).unwrap();
        let free = passwords.slots.acquire_many(all).await;
        assert!(free.is_ok() && !is_counted());
    }

    #[test]
    fn at_most_two_passwords_are_hashed_at_a_time() {
        assert!(Passwords::default().slots.available_permits() <= 2);
    }

    #[tokio::test]
    async fn an_address_with_many_waiting_sign_ins_does_not_hold_up_others() {
        let passwords = Arc::new(Passwords::default());
        let flooder = IpAddr::from([192, 0, 2, 1]);
        let alice = IpAddr::from([192, 0, 2, 2]);
        let places: Vec<_> = (0..WAITING_PER_ADDRESS)
            .map(|_| passwords.wait_for(flooder).unwrap())
            .collect();
        let refused = passwords.find(password("x"), Vec::new(), flooder).await;
        assert_eq!(refused.unwrap_err().code, ErrorCode::RateLimited);
        assert_eq!(
            passwords.find(password("x"), Vec::new(), alice).await,
            Ok(None)
        );
        drop(places);
        assert!(passwords.wait_for(flooder).is_ok());
    }

    #[tokio::test]
    async fn a_full_queue_of_sign_ins_refuses_another_but_not_a_new_password() {
        let passwords = Passwords::default();
        let from = IpAddr::from([192, 0, 2, 1]);
        let all = u32::try_from(SIGN_INS_WAITING_MAX).unwrap();
        let _flood = passwords.sign_ins.try_acquire_many(all).unwrap();
        let refused = passwords.find_for_sign_in(password("x"), Vec::new(), from);
        assert_eq!(refused.await.unwrap_err().code, ErrorCode::RateLimited);
        assert!(passwords.hash(password("tea at four"), from).await.is_ok());
    }

    #[tokio::test]
    async fn only_a_wrong_password_delays_the_next_sign_in() {
        let passwords = Passwords::default();
        let from = IpAddr::from([192, 0, 2, 1]);
        let hash = passwords.hash(password("tea at four"), from).await.unwrap();
        for (tried, delays) in [("tea at four", false), ("tea at five", true)] {
            let began = Instant::now();
            let found = passwords.find_for_sign_in(password(tried), vec![hash.clone()], from);
            assert_eq!(found.await.unwrap().is_none(), delays);
            assert_eq!(*passwords.next_sign_in.lock().await > began, delays);
        }
    }

    #[tokio::test]
    async fn a_client_with_many_ipv6_addresses_has_no_more_places() {
        let passwords = Passwords::default();
        let address = |n: usize| format!("2001:db8::{n}").parse().unwrap();
        let places: Vec<_> = (0..WAITING_PER_ADDRESS)
            .map(|n| passwords.wait_for(address(n)).unwrap())
            .collect();
        assert!(passwords.wait_for(address(places.len())).is_err());
    }

    #[tokio::test]
    async fn a_password_for_an_unknown_name_takes_as_long_as_a_wrong_one() {
        let passwords = Passwords::default();
        let from = IpAddr::from([192, 0, 2, 1]);
        let hash = passwords.hash(password("tea at four"), from).await.unwrap();
        let mut times = Vec::new();
        for hashes in [vec![hash], Vec::new()] {
            let begun = std::time::Instant::now();
            for _ in 0..5 {
                let found = passwords
                    .find(password("tea at five"), hashes.clone(), from)
                    .await;
                assert_eq!(found, Ok(None));
            }
            times.push(begun.elapsed());
        }
        assert!(times[1] > times[0] / 3, "{times:?}");
    }
}

//! `password`: a user chooses a password. A guest becomes a member by choosing one.

use std::net::IpAddr;
use std::time::Duration;

use chat_protocol::fact::{Author, Change, PasswordHash};
use chat_protocol::password::Password;
use chat_protocol::{ErrorCode, Re, Refusal, Ts, UserName, answer, request};
use tokio::time::{Instant, sleep};

use super::credentials::tell_of_team_link;
use super::limits::waits_by_name::password_change_key;
use super::limits::{begin_sign_in, count_first_password, end_sign_in};
use super::login::session_frame;
use super::open_devices::device_opened;
use super::second_factor::{self, checking};
use crate::accounts::facts::{NotReplaced, Occasion};
use crate::features::people::end_access;
use crate::handler::{RequestContext, RequestError, Started, wait_for_confirmations};
use crate::session::{CodeExchange, NodeSession, User};
use crate::shared::Shared;

/// How long a request waits for a place in the queue of password checks. Clients give a sign-in five seconds.
const PLACE_WAIT: Duration = Duration::from_millis(2_500);

/// Pause between two tries to get a place in that queue.
const PLACE_POLL: Duration = Duration::from_millis(50);

/// Runs `check`, which hashes a password, and repeats it for a while if the queue is full. The queue is short, and an
/// office that signs in at the same moment has one address.
pub(super) async fn when_queue_has_room<T, F>(check: impl Fn() -> F) -> Result<T, Refusal>
where
    F: Future<Output = Result<T, Refusal>>,
{
    let until = Instant::now() + PLACE_WAIT;
    loop {
        match check().await {
            Err(busy) if busy.code == ErrorCode::RateLimited && Instant::now() < until => {}
            result => return result,
        }
        sleep(PLACE_POLL).await;
    }
}

/// Returns whether `password` is the one that `hash` was made from.
pub(super) async fn is_password_of(
    shared: &Shared,
    password: &Password,
    hash: &PasswordHash,
    from: IpAddr,
) -> Result<bool, Refusal> {
    let find = || {
        shared
            .sign_in()
            .passwords
            .find(password.clone(), vec![hash.clone()], from)
    };
    Ok(when_queue_has_room(find).await?.is_some())
}

/// The current password does not count as a new one, because a thief who knows it could sign in again.
pub(super) fn unchanged_password() -> Refusal {
    Refusal::new(
        ErrorCode::BadPassword,
        "the new password is the same as your current one: choose another",
    )
}

/// Undoes a password reset that another device of the user has made without entering the old password. The old password
/// becomes valid again.
pub(super) async fn undo(
    context: &RequestContext,
    _: request::UndoPassword,
) -> Result<answer::Ok, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let now = context.shared.now();
    let sign_in = context.user.sign_in();
    let by = Author::Self_ { uid: uid.clone() };
    let (replacement, is_undone) = shared.accounts.read(|accounts| {
        let replacement = accounts.undoable_replacement(uid, sign_in, now);
        (replacement, accounts.has_undone_replacement(uid, now))
    });
    match replacement {
        Some(replacement) => {
            // An intruder who has replaced the password could also turn on a second factor, and so lock the member out.
            let factor = shared
                .accounts
                .read(|accounts| accounts.second_factor(uid).cloned());
            let factor = factor.filter(|factor| factor.made.fact.ts > replacement.since);
            let removal = factor.map(|_| second_factor::removal(uid));
            let removes_factor = removal.is_some();
            let uid = uid.clone();
            let device = replacement.device;
            let changes = [Change::PasswordUndone { uid, device }]
                .into_iter()
                .chain(removal);
            end_access(shared, by, changes.collect()).await?;
            if removes_factor {
                second_factor::tell(shared, &context.user.uid, second_factor::TURNED_OFF_NOTICE)
                    .await;
            }
        }
        // The reset is already undone: by another device, or by an earlier attempt whose answer was lost.
        None if is_undone => {}
        None => {
            let message = "there is nothing to undo: if a device replaces a lost password, those that were signed in \
                           before can undo that for 7 days";
            return Err(Refusal::new(ErrorCode::Forbidden, message).into());
        }
    }
    Ok(answer::Ok::default())
}

/// If another device of the user has reset the password without entering the old one, returns the deadline by which
/// this device can undo the reset. Returns `None` if there is nothing to undo, or if this device may not undo it.
pub(super) fn undo_until(shared: &Shared, user: &User) -> Option<Ts> {
    let sign_in = user.sign_in();
    let now = shared.now();
    let replacement = shared
        .accounts
        .read(|accounts| accounts.undoable_replacement(&user.uid, sign_in, now));
    replacement.map(|replacement| replacement.until)
}

/// If the node needs the code of a second factor, its question precedes the error.
pub(super) fn set(
    session: &mut NodeSession,
    re: Option<Re>,
    request: request::Password,
) -> Started<answer::Session> {
    let context = match RequestContext::of(session, re) {
        Ok(context) => context,
        Err(re) => return Started::refused(re, Refusal::not_joined()),
    };
    let exchange = session.code_exchange.take().unwrap_or_default();
    Started::alone(async move {
        let reply = match context.set_password(request, &exchange).await {
            Ok(session) => context.reply(session),
            Err(error) => context.error_reply(error).await,
        };
        reply.preceded_by(exchange.take_question())
    })
}

impl RequestContext {
    async fn set_password(
        &self,
        request::Password { new, old }: request::Password,
        exchange: &CodeExchange,
    ) -> Result<answer::Session, RequestError> {
        let from = self.address;
        let shared = &self.shared;
        let uid = &self.user.uid;
        let current = shared.accounts.read(|accounts| {
            let account = accounts.get(uid);
            account.and_then(|account| account.password.clone())
        });
        let name = self.reservable_name()?;
        let has_lost_old = current.is_some() && old.is_none();
        if let Some(current) = &current
            && self.check_change(&new, old, current, from).await?
        {
            return self.member_session();
        }
        new.check_new_with(&name, shared.sign_in().passwords.chars_min())?;
        if current.is_none() {
            count_first_password(shared, from)?;
        } else if has_lost_old {
            checking::check(shared, uid, exchange).await?;
        }
        let hash =
            when_queue_has_room(|| shared.sign_in().passwords.hash(new.clone(), from)).await?;
        let mut changes = vec![Change::Password {
            uid: uid.clone(),
            hash,
            replaces_lost_on: has_lost_old.then(|| self.user.sign_in().at),
        }];
        if current.is_none() {
            let uid = uid.clone();
            changes.push(Change::Name { uid, name });
        } else if !has_lost_old {
            let now = shared.now();
            changes.extend(
                shared
                    .accounts
                    .read(|accounts| accounts.endings(Occasion::NewPassword, uid, None, now)),
            );
        }
        let by = Author::Self_ { uid: uid.clone() };
        // Keeps this session open, although a password change signs out all devices (unless it replaces a lost
        // password). The session's sign-out check is suspended until `set_password_at` has tied the session to the new
        // password.
        self.user.set_signing_out(true);
        let decided = shared.decide(by, "", changes).await;
        if let Ok(fact) = &decided
            && !has_lost_old
        {
            self.user.set_password_at(fact.ts);
        }
        self.user.set_signing_out(false);
        let fact = decided?;
        if current.is_some() {
            wait_for_confirmations(shared).await;
            tell_of_team_link(shared, uid, &fact.changes).await;
        }
        device_opened(shared, self.user.session, self.user.device(shared.now()));
        self.member_session()
    }

    /// Checks that the member may change the password. Returns true if the request has changed it already: a client
    /// repeats a request whose answer was lost.
    async fn check_change(
        &self,
        new: &Password,
        old: Option<Password>,
        current: &PasswordHash,
        from: IpAddr,
    ) -> Result<bool, Refusal> {
        // Limits the attempts to guess the current password. A request without the old password counts too, because
        // its answer reveals whether `new` is the current password. Sign-in attempts have a separate counter, so
        // that a stranger's failed sign-ins cannot block a password change.
        let shared = &self.shared;
        let uid = &self.user.uid;
        let tries = password_change_key(uid);
        begin_sign_in(shared, &tries)?;
        if is_password_of(shared, new, current, from).await? {
            end_sign_in(shared, &tries);
            if self.is_repeat(new, old.as_ref(), from).await? {
                return Ok(true);
            }
            return Err(unchanged_password());
        }
        match old {
            Some(old) => self.check_old_password(&old, current, from).await?,
            None => self.check_replaceable().await?,
        }
        // Without the old password nothing is proved, and a second factor may yet refuse the change.
        if shared
            .accounts
            .read(|accounts| accounts.second_factor(uid).is_none())
        {
            end_sign_in(shared, &tries);
        }
        Ok(false)
    }

    /// Returns whether a request for the current password is the one that has just set it.
    async fn is_repeat(
        &self,
        new: &Password,
        old: Option<&Password>,
        from: IpAddr,
    ) -> Result<bool, Refusal> {
        let shared = &self.shared;
        let uid = &self.user.uid;
        let now = shared.now();
        let Some(old) = old else {
            let sign_in = self.user.sign_in();
            return Ok(shared
                .accounts
                .read(|accounts| accounts.has_just_set_password(uid, sign_in, now)));
        };
        let changed_at = shared
            .accounts
            .read(|accounts| accounts.recent_password_change(uid, now));
        let Some(changed_at) = changed_at.filter(|_| old != new) else {
            return Ok(false);
        };
        match shared.accounts.replaced_password(uid, changed_at) {
            Some(replaced) => is_password_of(shared, old, &replaced, from).await,
            // The restart of this node may be the very reason for the repeat.
            None => Ok(true),
        }
    }

    /// Checks that whoever uses this device knows the member's password.
    pub(super) async fn check_current_password(
        &self,
        password: Password,
        from: IpAddr,
    ) -> Result<(), Refusal> {
        let shared = &self.shared;
        let uid = &self.user.uid;
        let current = shared
            .accounts
            .read(|accounts| accounts.get(uid)?.password.clone());
        let current =
            current.ok_or_else(|| Refusal::new(ErrorCode::BadPassword, "you have no password"))?;
        begin_sign_in(shared, &password_change_key(uid))?;
        self.check_old_password(&password, &current, from).await?;
        end_sign_in(shared, &password_change_key(uid));
        Ok(())
    }

    /// Checks that the user may choose a new password on this device without entering the current one.
    ///
    /// # Errors
    /// `bad_password`.
    async fn check_replaceable(&self) -> Result<(), Refusal> {
        let uid = &self.user.uid;
        let sign_in = self.user.sign_in();
        let now = self.shared.now();
        let is_random = self.has_random_password();
        if self.is_device_exposed().await? {
            let message = if is_random {
                "choose your password on another device, because others could read this one's earlier \
                     connections, and may know its token"
            } else {
                "your current password is needed too, because others could read this device's earlier \
                     connections, and may know its token"
            };
            return Err(Refusal::new(ErrorCode::BadPassword, message));
        }
        let accounts = &self.shared.accounts;
        let check = accounts.read(|accounts| accounts.check_replaceable(uid, sign_in, now));
        let message = match check {
            Ok(()) => return Ok(()),
            Err(NotReplaced::NewDevice) if is_random => {
                "you use single sign-on and need no password; a device that has been signed in for a day can choose one"
            }
            Err(_) if is_random => {
                "you have undone a new password in the last 7 days; to choose one now, ask an administrator for a code"
            }
            Err(NotReplaced::NewDevice) => {
                "your current password is needed too; a device that has been signed in for a day can do without it"
            }
            Err(NotReplaced::ByOtherDevice) => {
                "your current password is needed too, because another device has replaced a lost one in the last 7 days"
            }
            Err(NotReplaced::Undone) => {
                "your current password is needed too: it is valid again because you undid a password change; if you \
                 have lost it, ask an administrator for a code"
            }
        };
        Err(Refusal::new(ErrorCode::BadPassword, message))
    }

    fn has_random_password(&self) -> bool {
        let accounts = &self.shared.accounts;
        accounts.read(|accounts| accounts.has_random_password(&self.user.uid))
    }

    /// Returns whether this device has ever used a connection that was open to eavesdropping. If so, an eavesdropper
    /// may have the device's token, so the token alone must not be enough to set a new password.
    async fn is_device_exposed(&self) -> Result<bool, Refusal> {
        let uid = self.user.uid.clone();
        let devices = self.shared.store.read(move |reader| reader.devices(&uid));
        let signed_in_at = self.user.sign_in().at;
        let mut devices = devices.await.map_err(Refusal::from)?.into_iter();
        Ok(devices.any(|device| device.signed_in_at == signed_in_at && device.exposed))
    }

    /// Returns the user's name, if it can be reserved for the user.
    fn reservable_name(&self) -> Result<UserName, Refusal> {
        let people = self.shared.lock_people();
        let now = self.shared.now();
        people
            .names
            .still_free(&self.user.uid, &people.presence, now)?;
        let name = people.name(&self.user.uid).cloned();
        name.ok_or_else(|| Refusal::new(ErrorCode::Internal, "the user has no name"))
    }

    async fn check_old_password(
        &self,
        old: &Password,
        current: &PasswordHash,
        from: IpAddr,
    ) -> Result<(), Refusal> {
        if !is_password_of(&self.shared, old, current, from).await? {
            let message = if self.has_random_password() {
                "you use single sign-on and have no password yet: leave the current one out"
            } else {
                "that is not your current password"
            };
            return Err(Refusal::new(ErrorCode::BadPassword, message));
        }
        Ok(())
    }

    /// Returns the response: a `session` frame with this device's new token.
    fn member_session(&self) -> Result<answer::Session, RequestError> {
        let shared = &self.shared;
        let uid = &self.user.uid;
        let record = shared.lock_people().names.record(uid).cloned();
        let record = record
            .ok_or_else(|| Refusal::new(ErrorCode::NoSuchUser, "this account no longer exists"))?;
        Ok(session_frame(shared, &record, &self.user))
    }
}

//! An `ssh-agent` with one FIDO key, which is only software. It signs as OpenSSH's `PROTOCOL.u2f` says.

use std::path::Path;

use ring::digest::{SHA256, digest};
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, Ed25519KeyPair, KeyPair};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{UnixListener, UnixStream};

const APPLICATION: &[u8] = b"ssh:";

/// The flag "the user is present", and the counter.
const FLAGS_AND_COUNTER: &[u8] = &[1, 0, 0, 0, 7];

const FAILURE: u8 = 5;
const REQUEST_IDENTITIES: u8 = 11;
const IDENTITIES_ANSWER: u8 = 12;
const SIGN_REQUEST: u8 = 13;
const SIGN_RESPONSE: u8 = 14;

pub enum SecurityKey {
    Ed25519(Ed25519KeyPair),
    Ecdsa(EcdsaKeyPair),
}

impl SecurityKey {
    pub fn of_each_kind() -> [SecurityKey; 2] {
        let curve = &ECDSA_P256_SHA256_FIXED_SIGNING;
        let random = &SystemRandom::new();
        let ecdsa = EcdsaKeyPair::generate_pkcs8(curve, random).unwrap();
        [
            SecurityKey::Ed25519(Ed25519KeyPair::from_seed_unchecked(&[7; 32]).unwrap()),
            SecurityKey::Ecdsa(EcdsaKeyPair::from_pkcs8(curve, ecdsa.as_ref(), random).unwrap()),
        ]
    }

    /// Serves one client after the other, until the test ends.
    pub fn serve(self, socket: &Path) {
        let listener = UnixListener::bind(socket).unwrap();
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                let _ = self.answer(client).await;
            }
        });
    }

    async fn answer(&self, mut client: UnixStream) -> std::io::Result<()> {
        loop {
            let mut request = vec![0; client.read_u32().await? as usize];
            client.read_exact(&mut request).await?;
            let key = self.public_key();
            let answer = match request[0] {
                REQUEST_IDENTITIES => {
                    [vec![IDENTITIES_ANSWER, 0, 0, 0, 1], strings(&[&key, b""])].concat()
                }
                SIGN_REQUEST => {
                    // The request has the key, the data, and four bytes of flags.
                    let data = &request[1 + 4 + key.len() + 4..request.len() - 4];
                    [vec![SIGN_RESPONSE], strings(&[&self.sign(data)])].concat()
                }
                _ => vec![FAILURE],
            };
            client.write_all(&strings(&[&answer])).await?;
        }
    }

    fn kind(&self) -> &'static [u8] {
        match self {
            SecurityKey::Ed25519(_) => b"sk-ssh-ed25519@openssh.com",
            SecurityKey::Ecdsa(_) => b"sk-ecdsa-sha2-nistp256@openssh.com",
        }
    }

    fn public_key(&self) -> Vec<u8> {
        let key = match self {
            SecurityKey::Ed25519(pair) => strings(&[pair.public_key().as_ref()]),
            SecurityKey::Ecdsa(pair) => strings(&[b"nistp256", pair.public_key().as_ref()]),
        };
        [strings(&[self.kind()]), key, strings(&[APPLICATION])].concat()
    }

    fn sign(&self, data: &[u8]) -> Vec<u8> {
        let [application, data] = [APPLICATION, data].map(|bytes| digest(&SHA256, bytes));
        let signed = [application.as_ref(), FLAGS_AND_COUNTER, data.as_ref()].concat();
        let signature = match self {
            SecurityKey::Ed25519(pair) => pair.sign(&signed).as_ref().to_vec(),
            SecurityKey::Ecdsa(pair) => {
                let signature = pair.sign(&SystemRandom::new(), &signed).unwrap();
                let (r, s) = signature.as_ref().split_at(32);
                strings(&[&mpint(r), &mpint(s)])
            }
        };
        [&strings(&[self.kind(), &signature]), FLAGS_AND_COUNTER].concat()
    }
}

/// Encodes each part with its length (RFC 4251, section 5).
fn strings(parts: &[&[u8]]) -> Vec<u8> {
    let with_length = |part: &&[u8]| [&(part.len() as u32).to_be_bytes()[..], part].concat();
    parts.iter().flat_map(with_length).collect()
}

fn mpint(number: &[u8]) -> Vec<u8> {
    let digits = &number[number.iter().take_while(|byte| **byte == 0).count()..];
    [&[0][..usize::from(digits[0] >= 0x80)], digits].concat()
}

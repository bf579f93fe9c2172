//! The login at NATS, from a URL or from a file.

use std::path::{Path, PathBuf};

use async_nats::Auth;
use chat_common::text_file;

use super::nkey::{self, UserKey};

/// Every JWT begins with this, which is `{"` in base64.
const JWT_START: &str = "eyJ";

#[derive(Clone, PartialEq, Eq)]
pub enum NatsCredentials {
    Token(String),
    Password {
        user: String,
        password: String,
    },
    Key {
        seed: String,
        jwt: Option<String>,
    },
    /// A file with one of the others. The node reads it for each connection, so that a renewed JWT needs no restart.
    File(PathBuf),
}

impl NatsCredentials {
    /// Returns the login for a server that has sent this nonce.
    ///
    /// # Errors
    /// If the file cannot be read or used. The message has nothing of its content.
    pub fn answer(&self, nonce: &[u8]) -> Result<Auth, String> {
        let mut auth = Auth::new();
        match self.clone() {
            NatsCredentials::Token(token) => auth.token = Some(token),
            NatsCredentials::Password { user, password } => {
                auth.username = Some(user);
                auth.password = Some(password);
            }
            NatsCredentials::Key { seed, jwt } => {
                let key = UserKey::from_seed(&seed)?;
                auth.signature = Some(key.sign(nonce));
                auth.nkey = jwt.is_none().then(|| key.public_key());
                auth.jwt = jwt;
            }
            NatsCredentials::File(path) => {
                let answer = read(&path).and_then(|content| content.answer(nonce));
                return answer.map_err(|why| format!("{}: {why}", path.display()));
            }
        }
        Ok(auth)
    }
}

fn read(path: &Path) -> Result<NatsCredentials, String> {
    let text = text_file::read(path).map_err(|error| format!("cannot be read: {error}"))?;
    Ok(parse(&text)?)
}

/// Reads a `.creds` file as `nsc` writes it, an NKey seed, `USER:PASSWORD`, or a token.
fn parse(text: &str) -> Result<NatsCredentials, &'static str> {
    let lines = text.lines().map(str::trim);
    let lines: Vec<&str> = lines.filter(|line| !line.is_empty()).collect();
    if let Some(seed) = lines.iter().find(|line| nkey::looks_like_seed(line)) {
        let jwt = lines.iter().find(|line| line.starts_with(JWT_START));
        return Ok(NatsCredentials::Key {
            seed: (*seed).to_owned(),
            jwt: jwt.map(|jwt| (*jwt).to_owned()),
        });
    }
    match lines[..] {
        [] => Err("it is empty"),
        [line] => Ok(match line.split_once(':') {
            Some((user, password)) => NatsCredentials::Password {
                user: user.to_owned(),
                password: password.to_owned(),
            },
            None => NatsCredentials::Token(line.to_owned()),
        }),
        _ => Err("it has no NKey seed, and is not one line with USER:PASSWORD or a token"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SEED: &str = "SUAD7CJ5I4Y5EBYEGBQHHPJCXXEQJVVQ3X5QZOWBTRYDDUSO2DVA6AYZNY";
    const PUBLIC_KEY: &str = "UAYAE4UK5EJ4RS5DTM5UVFGHKPXPG2GNOTZHSZLJWYKVFB32KJEZ3CQZ";

    fn login(text: &str) -> Result<Auth, String> {
        parse(text)?.answer(b"nonce")
    }

    #[test]
    fn a_seed_signs_in_by_its_public_key_or_with_its_jwt() {
        let alone = login(&format!("{SEED}\n{PUBLIC_KEY}\n")).unwrap();
        assert_eq!(alone.nkey.as_deref(), Some(PUBLIC_KEY));
        let from_windows =
            format!("-- JWT --\r\n eyJx.y.z\r\n\r\nNote: secret\r\n{SEED}\r\n-- END --");
        let both = login(&from_windows).unwrap();
        assert_eq!((both.jwt.as_deref(), both.nkey), (Some("eyJx.y.z"), None));
        assert_eq!(both.signature, alone.signature);
    }

    #[test]
    fn one_line_is_a_password_or_a_token() {
        let password = login("chat:a:b/@#\n").unwrap().password;
        assert_eq!(password.as_deref(), Some("a:b/@#"));
        assert_eq!(login("SUN\n").unwrap().token.as_deref(), Some("SUN"));
    }

    #[test]
    fn a_file_that_cannot_be_used_is_refused_with_the_reason() {
        for (text, reason) in [
            (" \n".to_owned(), "empty"),
            ("-- JWT --\neyJx.y.z\n".to_owned(), "no NKey seed"),
            (SEED.replacen("SU", "SA", 1), "not a user's"),
            (SEED[..56].to_owned(), "damaged"),
            (format!("{}7{}", &SEED[..10], &SEED[11..]), "damaged"),
        ] {
            let error = login(&text).err().unwrap();
            assert!(error.contains(reason), "{error}");
        }
    }
}

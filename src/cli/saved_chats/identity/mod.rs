//! Finds and stores the token with which a user signs in. All programs of an OS user share the token files, so that
//! `chat send` and a running `chat-tui` are the same chat user. [`keyring`] decides which server may get a token.

mod keyring;
mod login;
pub(super) mod token_files;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use chat_client::keyring::Server;
use chat_common::lock::lock;
use chat_common::token_chat;
use chat_protocol::UserName;

use self::keyring::Held;
pub(crate) use self::login::login_name;
use self::token_files::TokenFile;
pub(crate) use self::token_files::{decode_payload, read_token, token_user, write_token};
use super::{KnownChats, TokenEntry, add_new};
use crate::cli::settings::dirs;

#[cfg(test)]
mod tests;

/// The user name to use if the OS login name cannot be turned into a valid one.
const NAME_DEFAULT: &str = "guest";

/// The name and the token with which a user signs in. Clones share what they learn about tokens.
#[derive(Clone)]
pub(crate) struct SavedIdentity {
    /// The name to ask for. The node assigns a different name if this one is taken.
    pub(crate) name: UserName,
    /// The name of the user's files. It is the login name for somebody who has chosen `name` only at the prompt.
    pub(crate) saved_as: UserName,
    /// The login name, if the user has no token, and the login's files were searched for one in vain.
    searched_login: Option<UserName>,
    /// The token of an earlier session. Before a server has answered, it is a guess, and may be that of another chat.
    pub(crate) token: Option<String>,
    /// The state folder; `None` if the OS user has no home folder.
    state: Option<PathBuf>,
    source: Source,
    held: Arc<Mutex<Held>>,
}

#[derive(Clone)]
enum Source {
    /// The folder `tokens`. `nodes` are the addresses at which the program looks for its chat.
    Saved { nodes: Vec<String> },
    /// `--token-file`, with the addresses that were given together with it.
    App {
        entry: TokenEntry,
        given: Vec<String>,
    },
    /// The one file of an SSH session, which reaches only its own bridge.
    File(PathBuf),
}

impl SavedIdentity {
    /// Finds the token for `nodes`, which all belong to one cluster. If `name` is `None`, uses the login name.
    pub(crate) fn find(name: Option<UserName>, nodes: &[String]) -> SavedIdentity {
        let name = name.or_else(login_name).unwrap_or_else(default_name);
        SavedIdentity::find_for_login(dirs::state_dir().ok().as_deref(), name, login_name(), nodes)
    }

    /// Returns the identity of an app. Its token is never written.
    pub(crate) fn of_app(token: String, given: &[String]) -> SavedIdentity {
        let entry = TokenEntry {
            file: None,
            user: token_user(&token),
        };
        let name = UserName::parse("app").expect("letters are a name");
        let mut identity = SavedIdentity::new(
            name,
            dirs::state_dir().ok(),
            Source::App {
                entry: entry.clone(),
                given: given.to_vec(),
            },
        );
        identity.hold(&token, entry);
        identity.token = Some(token);
        identity
    }

    /// Returns the identity whose token is in this file, with the name in the token. Without one, the name is `proposed`.
    pub(crate) fn in_file(file: PathBuf, proposed: Option<UserName>) -> SavedIdentity {
        let token = read_token(&file);
        let name = token
            .as_deref()
            .and_then(|token| decode_payload(token)?.name);
        let name = name.or(proposed).unwrap_or_else(default_name);
        SavedIdentity {
            token,
            ..SavedIdentity::new(name, None, Source::File(file))
        }
    }

    fn new(name: UserName, state: Option<PathBuf>, source: Source) -> SavedIdentity {
        SavedIdentity {
            saved_as: name.clone(),
            name,
            searched_login: None,
            token: None,
            state,
            source,
            held: Arc::default(),
        }
    }

    /// Call this before signing in.
    ///
    /// # Errors
    /// If one of the user's token files is not text.
    pub(crate) fn check_files(&self) -> Result<(), String> {
        match (&self.state, &self.source) {
            (Some(state), Source::Saved { .. }) => {
                let mut names = std::iter::once(&self.saved_as).chain(&self.searched_login);
                names.try_for_each(|name| token_files::check_encoding(state, name))
            }
            _ => Ok(()),
        }
    }

    pub(crate) fn name_in_token(&self) -> Option<UserName> {
        decode_payload(self.token.as_deref()?)?.name
    }

    /// Falls back to the login's files, if their token is for `name`.
    fn find_for_login(
        state: Option<&Path>,
        name: UserName,
        login: Option<UserName>,
        nodes: &[String],
    ) -> SavedIdentity {
        let find = |name| {
            let source = Source::Saved {
                nodes: nodes.to_vec(),
            };
            let mut identity = SavedIdentity::new(name, state.map(Path::to_owned), source);
            identity.token = identity.likeliest_token(nodes);
            identity
        };
        let own = find(name.clone());
        let is_for_name = |found: &SavedIdentity| {
            let named = found.name_in_token();
            named.is_some_and(|named| named.as_str().to_lowercase() == name.as_str().to_lowercase())
        };
        let login = login.filter(|_| own.token.is_none());
        match login.clone().map(find).filter(is_for_name) {
            Some(found) => SavedIdentity { name, ..found },
            None => SavedIdentity {
                searched_login: login,
                ..own
            },
        }
    }

    fn files(&self) -> Vec<TokenFile> {
        match (&self.state, &self.source) {
            (Some(state), Source::Saved { .. }) => token_files::of_user(state, &self.saved_as),
            _ => Vec::new(),
        }
    }

    fn chats(&self) -> KnownChats {
        self.state
            .as_deref()
            .map(KnownChats::read)
            .unwrap_or_default()
    }

    /// Stores the token that a server has issued, and records the sign-in.
    ///
    /// # Errors
    /// When a file cannot be written. The program then signs in as a different user at its next start.
    pub(crate) fn store_token(&mut self, token: &str) -> io::Result<()> {
        let server = lock(&self.held).issuer(token).cloned();
        let user = token_user(token);
        let before = self.token.replace(token.to_owned());
        let stored = match (&self.source, self.state.as_deref().zip(server)) {
            (Source::File(file), _)
                if read_token(file).is_none_or(|saved| token_user(&saved) == user) =>
            {
                write_token(file, token)
            }
            (Source::Saved { .. }, Some((state, server))) => {
                KnownChats::change(state, |chats| self.write(state, chats, token, &server))
            }
            (Source::App { entry, .. }, Some((state, server))) => {
                // A service often has no folder that it may write to, and loses nothing by that.
                let _ = KnownChats::change(state, |chats| {
                    add_new(&mut chats.enter(&server).tokens, [entry.clone()]);
                    Ok(())
                });
                Ok(())
            }
            (Source::File(_), _) | (_, None) => Ok(()),
        };
        // The file still has an earlier token of the same user, which is valid as long as the user connects once a month.
        stored.or_else(|error| {
            if before.as_deref().map(token_user) == Some(user) {
                Ok(())
            } else {
                Err(error)
            }
        })
    }

    /// Writes the token only to a file of the server's own chat, or to a new one.
    fn write(
        &self,
        state: &Path,
        chats: &mut KnownChats,
        token: &str,
        server: &Server,
    ) -> io::Result<()> {
        let mut files = self.files();
        let user = token_user(token);
        // A program that outlives `chat logout` must not sign the machine in again.
        if lock(&self.held).has_read_file_of(&user)
            && files.iter().all(|file| file.entry().user != user)
        {
            return Ok(());
        }
        files.retain(|file| {
            file.name.to_lowercase().split('@').next()
                == Some(&self.saved_as.as_str().to_lowercase())
        });
        let is_copy = |file: &&TokenFile| {
            chats.issuer_of(&file.entry()).is_none()
                && token_chat::is_for(&file.token, &server.keys)
                    .unwrap_or(file.entry().user == user)
        };
        let copied = files.iter().find(is_copy);
        // Another user, and no proof that this is the same chat: another one may have the address now, and must not
        // replace the token.
        if let Some(chat) = chats.position(server).map(|at| &mut chats.0[at])
            && let Some(own) = files
                .iter()
                .find(|file| chat.tokens.contains(&file.entry()))
            && own.entry().user != user
            && !lock(&self.held).has_signed_in_as(&own.entry().user)
        {
            if chat.key.is_some() && server.keys.is_empty() {
                chat.leave(&server.address);
            } else if chat.key.is_none()
                && token_chat::is_for(&own.token, &server.keys) == Some(false)
            {
                chat.tokens.retain(|known| *known != own.entry());
            }
        }
        let chat = chats.enter(server);
        let name = match copied.or_else(|| {
            files
                .iter()
                .find(|file| chat.tokens.contains(&file.entry()))
        }) {
            // Another program has just written its user's token. It stays, so that both are that user next time.
            Some(file)
                if file.entry().user != user && !lock(&self.held).has_user(&file.entry().user) =>
            {
                return Ok(());
            }
            Some(file) => file.name.clone(),
            None => token_files::free_name(
                state,
                &self.saved_as,
                server.keys.first().unwrap_or(&server.address),
            ),
        };
        write_token(&state.join("tokens").join(&name), token)?;
        let entry = TokenEntry {
            file: Some(name),
            user,
        };
        if !chat.tokens.contains(&entry) {
            chats
                .0
                .iter_mut()
                .for_each(|chat| chat.tokens.retain(|known| known.file != entry.file));
            chats.enter(server).tokens.push(entry);
        }
        Ok(())
    }
}

impl std::fmt::Debug for SavedIdentity {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "SavedIdentity({}, …)", self.name)
    }
}

fn default_name() -> UserName {
    UserName::parse(NAME_DEFAULT).expect("letters are a name")
}

//! The OS user's login name, as a name in the chat.

use chat_protocol::limits::NAME_CHARS_MAX;
use chat_protocol::{UserName, is_name_char};

/// Returns the login name without the characters that the chat does not allow in names. Reads `$USER` and `$LOGNAME`,
/// and falls back to the passwd database, because a service or a cron job may lack these variables.
pub(crate) fn login_name() -> Option<UserName> {
    let told = ["USER", "LOGNAME"].map(std::env::var).into_iter().flatten();
    first_name(told.chain(std::iter::once_with(system_login).flatten()))
}

/// Returns the first of `logins` that can be turned into a valid user name.
fn first_name(logins: impl Iterator<Item = String>) -> Option<UserName> {
    let mut names = logins.filter_map(|login| {
        let name: String = without_domain(&login)
            .chars()
            .filter(|c| is_name_char(*c))
            .take(NAME_CHARS_MAX)
            .collect();
        UserName::parse(&name).ok()
    });
    names.next()
}

/// Returns `alice` for `OFFICE\alice`, `OFFICE+alice` and `alice@office.example`. Machines that get their users from a
/// directory service such as Active Directory have such login names.
fn without_domain(login: &str) -> &str {
    let name = login.rsplit(['\\', '+']).next().unwrap_or(login);
    name.split_once('@').map_or(name, |(name, _)| name)
}

/// Looks up the login name of this process's OS user in the passwd database.
fn system_login() -> Option<String> {
    let user = nix::unistd::User::from_uid(nix::unistd::getuid());
    user.ok().flatten().map(|user| user.name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unusable_login_name_is_skipped_for_the_next_one() {
        let named = |logins: &[&str]| {
            first_name(logins.iter().map(|login| (*login).to_owned()))
                .map(|name| name.as_str().to_owned())
        };
        assert_eq!(named(&["", "$$", "yves", "root"]).unwrap(), "yves");
        assert_eq!(named(&[]), None);
        for login in ["alice@office.example", "OFFICE\\alice", "OFFICE+alice"] {
            assert_eq!(named(&[login]).unwrap(), "alice");
        }
    }

    #[test]
    fn the_login_name_matches_the_output_of_id() {
        // The program `id` also reads the passwd database. If the OS user is not in it, neither `id` nor our code finds
        // a name.
        let output = std::process::Command::new("id")
            .arg("-un")
            .output()
            .unwrap();
        let name = String::from_utf8(output.stdout).unwrap().trim().to_owned();
        let known = output.status.success().then_some(name);
        assert_eq!(system_login(), known);
    }
}

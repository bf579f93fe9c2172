//! Remembers which cluster has issued each saved token. The programs send a token only to its issuer, because the
//! operator of another cluster could use the token to impersonate the user.

use chat_common::{private_file, text_file};

use crate::cli::settings::dirs;

/// The file's name in the state folder. Each line has a user id and the cluster that issued the tokens for that id.
const FILE_NAME: &str = "token_issuers";

/// Maximum lines in the file; the oldest ones are dropped.
const LINES_MAX: usize = 1000;

/// Returns the cluster that has issued the tokens for the user id `user`. Returns `None` if the issuer is unknown, for
/// example because an earlier version saved the token.
pub(crate) fn find(user: &str) -> Option<String> {
    let text = text_file::read(&dirs::state_dir().ok()?.join(FILE_NAME)).ok()?;
    let issuer = lines(&text).find(|(known, _)| *known == user);
    issuer.map(|(_, chat)| chat.to_owned())
}

/// Records that the cluster `chat` has issued the tokens for the user id `user`.
pub(crate) fn save(user: &str, chat: &str) {
    let Ok(state) = dirs::state_dir() else {
        return;
    };
    let path = state.join(FILE_NAME);
    let text = text_file::read(&path).unwrap_or_default();
    if lines(&text).any(|line| line == (user, chat)) {
        return;
    }
    if let Err(error) = private_file::replace(&path, &with_line(&text, user, chat)) {
        tracing::warn!(%error, "the chat of this user's token cannot be saved");
    }
}

fn lines(text: &str) -> impl Iterator<Item = (&str, &str)> {
    text.lines().filter_map(|line| line.trim().split_once(' '))
}

/// Returns the file's new text: any old line for `user` is removed, and the new one comes last.
fn with_line(text: &str, user: &str, chat: &str) -> String {
    let others: Vec<_> = lines(text).filter(|(known, _)| *known != user).collect();
    let kept = &others[others.len().saturating_sub(LINES_MAX - 1)..];
    let all = kept.iter().copied().chain([(user, chat)]);
    all.map(|(user, chat)| format!("{user} {chat}\n")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_has_one_line_for_each_user_and_drops_the_oldest() {
        let text = with_line("aaaa one\nbbbb one\n", "aaaa", "https://two.example");
        assert_eq!(text, "bbbb one\naaaa https://two.example\n");
        let full = (0..LINES_MAX).fold(String::new(), |text, number| {
            with_line(&text, &format!("u{number}"), "one")
        });
        let text = with_line(&full, "last", "two");
        assert_eq!(lines(&text).count(), LINES_MAX);
        assert!(text.starts_with("u1 one\n") && text.ends_with("last two\n"));
    }
}

//! Reports that no node answers, and asks for an address before the terminal UI starts.

use std::io::{BufRead, Write};

use chat_client::bridge_stream::authority_problem;
use chat_client::query::{self, QueryError};
use chat_common::dial::is_loopback;
use chat_protocol::text::clean;

use crate::cli::process::exit_error::{ExitError, failure, usage_error};
use crate::cli::settings::value_parsers;

/// A node to which no connection could be made.
#[derive(Debug, PartialEq)]
pub(crate) struct Unreachable {
    pub address: String,
    pub reason: String,
    pub is_too_old: bool,
}

impl Unreachable {
    pub(crate) fn new(address: String, error: &QueryError) -> Unreachable {
        Unreachable {
            address,
            reason: error.to_string(),
            is_too_old: matches!(error, QueryError::TooOld(_)),
        }
    }
}

/// Asks for an address until a node answers there, and returns that address. If the user just presses Enter, returns
/// the last address typed, so that the client keeps trying it. If the user has typed no address, returns `None`, and
/// the client keeps trying its original nodes. `why` lists these nodes with their connection errors. `is_usual` is true
/// if they are the default nodes of `chat up`.
///
/// # Errors
/// At the end of the input (EOF).
pub(super) async fn prompt(
    input: &mut impl BufRead,
    is_usual: bool,
    why: &[Unreachable],
) -> Result<Option<String>, ExitError> {
    println!("{}", unreachable_message(why));
    println!("{}", next_step(is_usual));
    let mut typed_last = None;
    loop {
        let there = typed_last.as_ref();
        let there = there.map_or(String::new(), |address| format!(" {address}"));
        print!("Address (host:port), or Enter to keep trying{there}: ");
        std::io::stdout().flush().map_err(failure)?;
        let mut line = String::new();
        if input.read_line(&mut line).map_err(failure)? == 0 {
            println!();
            return Err(unreachable_error(why));
        }
        let typed = line.trim();
        if typed.is_empty() {
            return Ok(typed_last);
        }
        match value_parsers::address(typed) {
            Err(wrong) => println!("{}", clean(&wrong, false)),
            Ok(address) => match query::greeting(&address).await {
                Ok(_) => return Ok(Some(address)),
                Err(error) => {
                    println!(
                        "{}",
                        unreachable_message(&[Unreachable::new(address.clone(), &error)])
                    );
                    typed_last = Some(address);
                }
            },
        }
    }
}

fn next_step(is_usual: bool) -> &'static str {
    if is_usual {
        "Start one here with `chat up` in another terminal, or enter a node's address."
    } else {
        "Check the address, and that a node is running there; or enter another address."
    }
}

/// Returns one line that names the unreachable nodes, the reason and what to do.
pub(crate) fn unreachable_error(why: &[Unreachable]) -> ExitError {
    if let Some(problem) = why.iter().find_map(|node| authority_problem(&node.address)) {
        return usage_error(problem);
    }
    if why.iter().any(|node| node.is_too_old) {
        return failure(unreachable_message(why));
    }
    // For a chat on another machine, `chat up` would only start a second, empty one.
    let advice = if why.iter().all(|node| is_loopback(&node.address)) {
        "start one with `chat up`, or name one with --node ADDR:PORT"
    } else {
        "check the address (--node) and your network, or run `chat doctor` on the server"
    };
    failure(format!("{}; {advice}", unreachable_message(why)))
}

/// Returns a text that names the unreachable nodes and the reason.
fn unreachable_message(why: &[Unreachable]) -> String {
    if let Some(Unreachable {
        address, reason, ..
    }) = why.iter().find(|node| node.is_too_old)
    {
        return clean(&format!("{address}: {reason}"), false);
    }
    let all_say = why.first().map_or("nobody is there", |node| &node.reason);
    let alike = why.iter().all(|node| node.reason == all_say);
    let said = if alike {
        let addresses: Vec<&str> = why.iter().map(|node| node.address.as_str()).collect();
        format!("{}: {all_say}", addresses.join(", "))
    } else {
        let said: Vec<String> = why
            .iter()
            .map(|node| format!("{}: {}", node.address, node.reason))
            .collect();
        said.join("; ")
    };
    clean(&format!("no node answers at {said}"), false)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failed(address: &str, reason: &str) -> Unreachable {
        Unreachable::new(address.to_owned(), &std::io::Error::other(reason).into())
    }

    #[test]
    fn the_error_lists_the_unreachable_nodes_and_suggests_what_to_do() {
        let refused = |address: &str| failed(address, "connection refused");
        let line = unreachable_message(&[refused("a:1"), refused("b:2")]);
        assert_eq!(line, "no node answers at a:1, b:2: connection refused");
        let other = failed("b:2", "there is no such host");
        let line = unreachable_message(&[refused("a:1"), other]);
        assert!(line.ends_with("a:1: connection refused; b:2: there is no such host"));
        for (address, is_here) in [("127.0.0.1:1", true), ("a:1", false), ("https://a", false)] {
            let ExitError::Failed(line) = unreachable_error(&[refused(address)]) else {
                panic!("it is no failure");
            };
            assert_eq!(line.contains("`chat up`"), is_here, "{line}");
            assert!(line.contains("--node"), "{line}");
        }
    }

    #[test]
    fn the_error_about_a_server_that_is_too_old_has_no_other_advice() {
        let sentence = chat_protocol::version::check_server("chat/0.6.9").unwrap_err();
        let why = [
            Unreachable::new(
                "127.0.0.1:1".to_owned(),
                &QueryError::TooOld(sentence.clone()),
            ),
            failed("127.0.0.1:2", "connection refused"),
        ];
        let ExitError::Failed(line) = unreachable_error(&why) else {
            panic!("it is no failure");
        };
        assert_eq!(line, format!("127.0.0.1:1: {sentence}"));
    }

    #[tokio::test]
    async fn the_address_prompt_fails_without_input_and_enter_retries_the_last_address() {
        let why = [failed("127.0.0.1:1", "connection refused")];
        assert!(prompt(&mut &b""[..], true, &why).await.is_err());
        let waits = prompt(&mut &b"127.0.0.1:1\n\n"[..], true, &why).await;
        let typed = Some("127.0.0.1:1".to_owned());
        assert_eq!(waits.unwrap(), typed);
    }
}

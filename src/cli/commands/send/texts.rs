//! Turns an argument or standard input into the texts of messages.

use std::io::IsTerminal;

use chat_markup::without_bot_mentions;
use chat_protocol::outgoing_text::{messages, verbatim};
use chat_protocol::printed::printed;
use chat_protocol::{Text, request};
use tokio::time::timeout;

use super::{PROGRAM, SEND_TIMEOUT, Send, stdin, warnings};
use crate::cli::connection::asking::{Ask, refused};
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure, print_notice};

pub(super) fn read_text(args: &Send) -> Result<String, ExitError> {
    if let Some(text) = args.text.clone().filter(|text| text != "-") {
        return Ok(text);
    }
    if std::io::stdin().is_terminal() {
        print_notice(PROGRAM, "type the message, and end it with Ctrl-D");
    }
    stdin::read(args.encoding)
}

/// Converts and splits a text, and prints its warnings. `is_argument` is false for standard input.
pub(crate) fn into_messages(
    text: &str,
    is_argument: bool,
    is_markdown: bool,
    is_urgent: bool,
) -> Vec<Text> {
    // Within a block of code, the names would notify nobody.
    let keeps_names = is_urgent && !is_markdown && text.starts_with('@');
    let texts = messages(&match text.split_once('\n').filter(|_| keeps_names) {
        Some((names, rest)) => {
            format!("{}\n{}", as_markdown(names, true), as_markdown(rest, false))
        }
        None => as_markdown(text, is_markdown),
    });
    let option = warnings::option_in_text(text).filter(|_| is_argument);
    let name = warnings::name_in_code_block(text, &texts).filter(|_| !is_markdown);
    for warning in option.into_iter().chain(name) {
        print_notice(PROGRAM, &warning);
    }
    texts
}

/// By default, text that the user has typed is Markdown, and piped input is not.
pub(super) fn is_markdown(args: &Send) -> bool {
    match args.text.as_deref() {
        None | Some("-") => args.markdown || std::io::stdin().is_terminal(),
        Some(_) => !args.plain,
    }
}

/// Converts a text that is not Markdown so that it looks as in a terminal.
fn as_markdown(text: &str, is_markdown: bool) -> String {
    if is_markdown {
        printed(text).into_owned()
    } else {
        verbatim(text)
    }
}

/// Plain text often quotes other people, as the title of a commit does, so it must not command a bot. Neither must a part of a text.
pub(crate) async fn guard_bots(
    script: &mut ScriptClient,
    texts: &mut [Text],
) -> Result<(), ExitError> {
    let asked = timeout(SEND_TIMEOUT, script.ask(request::Bots {})).await;
    let answer = asked.map_err(|_| failure("no node answers any more; nothing was sent"))??;
    let bots = answer.map_err(refused)?.names;
    let notice = match texts.len() {
        1 => "plain or piped text mentions no bot; to give a bot a command, use --markdown",
        _ => {
            "a text that is split into several messages mentions no bot, which would get only a part; send it as a file"
        }
    };
    for text in texts {
        let guarded = without_bot_mentions(text.as_str(), &bots);
        if guarded != text.as_str() {
            print_notice(PROGRAM, notice);
            *text = Text::parse(&guarded).map_err(failure)?;
        }
    }
    Ok(())
}

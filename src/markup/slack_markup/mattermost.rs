//! Prepares Mattermost's texts. They are Markdown already, so everything stays except the names of emoji outside code
//! and addresses.

use super::NoNames;
use super::emoji::shortcode;
use super::mrkdwn::{backtick_runs, run_length};
use super::references::{Reference, ending_reference};
use crate::compose::Styled;

/// Maximum length of `<address|label>`. The limit keeps the time linear.
const REFERENCE_CHARS_MAX: usize = 4096;

/// The treatment of `<address|label>` and `<!here>`, which Mattermost accepts from integrations only.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SlackLinks {
    Kept,
    Converted,
}

pub(super) fn markdown(text: &str, links: SlackLinks) -> String {
    let mut result = String::with_capacity(text.len());
    // The character and the length of the fence, inside a code block.
    let mut fence: Option<(char, usize)> = None;
    for line in text.split_inclusive('\n') {
        let chars: Vec<char> = line.chars().collect();
        match (fence, opening_fence(line)) {
            (None, None) => push_line(&mut result, &chars, links),
            (None, opening) => {
                fence = opening;
                result.push_str(line);
            }
            (Some((sign, length)), _) => {
                let end = line.trim_end();
                fence = fence.filter(|_| end.len() - end.trim_end_matches(sign).len() < length);
                result.push_str(line);
            }
        }
    }
    result
}

fn opening_fence(line: &str) -> Option<(char, usize)> {
    let line = line.trim_start_matches([' ', '\t', '>', '-', '*']);
    let sign = line.chars().next().filter(|c| matches!(c, '`' | '~'))?;
    let info = line.trim_start_matches(sign);
    let length = line.len() - info.len();
    (length >= 3 && !info.contains(sign)).then_some((sign, length))
}

fn push_line(result: &mut String, line: &[char], links: SlackLinks) {
    let mut at = 0;
    let mut emoji_end = None;
    while at < line.len() {
        let replaced = match line[at] {
            ':' => shortcode(line, at, emoji_end == Some(at))
                .inspect(|found| emoji_end = Some(found.1)),
            '<' if links == SlackLinks::Converted => slack_link(line, at),
            _ => None,
        };
        let (text, end) = replaced.unwrap_or_else(|| {
            let end = unchanged_end(line, at);
            (line[at..end].iter().collect(), end)
        });
        result.push_str(&text);
        at = end;
    }
}

/// Returns the end of the code or the address at `at`, or else of the character there.
fn unchanged_end(line: &[char], at: usize) -> usize {
    match line[at..] {
        ['`', ..] => {
            let ticks = run_length(line, at);
            let closing = backtick_runs(line, at + ticks).find(|run| run.len() == ticks);
            closing.map_or(at + ticks, |closing| closing.end)
        }
        [':', '/', '/', ..] => {
            let of_address = |c: &&char| !c.is_whitespace() && !"<>`".contains(**c);
            at + line[at..].iter().take_while(of_address).count()
        }
        _ => at + 1,
    }
}

fn slack_link(line: &[char], at: usize) -> Option<(String, usize)> {
    let mut inside = line[at + 1..].iter().take(REFERENCE_CHARS_MAX);
    let end = at + 2 + inside.position(|c| matches!(c, '<' | '>'))?;
    let written: String = line[at..end].iter().collect();
    let markdown = match ending_reference(&written, &NoNames)?.1 {
        Reference::Text(text) => text,
        Reference::Link { address, label } => {
            Styled::plain(&label).linked(&address).into_markdown()
        }
    };
    Some((markdown, end))
}

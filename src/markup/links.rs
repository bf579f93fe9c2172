//! Parses http, https and mailto links. If a link's label hides its real destination, the client also shows the host.
//! URLs are parsed as browsers parse them, because browsers open them.

use std::collections::HashMap;

use unicode_script::{Script, UnicodeScript};
use url::Url;

use super::mention_match::is_unspaced;

/// Characters that often follow a link without belonging to it.
const TRAILING: &str = ".,;:!?…*~";

/// Maximum number of nested parentheses in a URL; Wikipedia's URLs need one level.
const PARENS_MAX: usize = 4;

/// Maximum number of characters of a host that are shown. A longer host is cut at the start, because its end tells who
/// owns it.
const HOST_CHARS_MAX: usize = 60;

pub struct ParsedLink {
    pub address: String,
    /// The host that the link leads to, if the label does not show it.
    pub host: Option<String>,
    /// The index of the first character after the link.
    pub end: usize,
}

/// The destination of a URL.
#[derive(Debug, PartialEq, Eq)]
enum LinkTarget {
    /// The first field is the host, with its port unless that is the scheme's default. The second field is the scheme's
    /// default port, such as `:443`.
    Web(String, &'static str),
    Mail(String),
}

/// Parses a bare URL, one without Markdown link syntax.
///
/// A text may have thousands of `http://` without a space between them. To keep the time linear, this function reads
/// beyond the host only if it then returns what it has read.
pub fn parse_bare_link(text: &[char], at: usize, within_underscores: bool) -> Option<ParsedLink> {
    let rest = &text[at..];
    let head = &rest[..head_len(rest)?];
    let link = match trim_unspaced_words(head) {
        shorter if shorter.len() < head.len() => shorter,
        _ => {
            // Only the part up to the host can make a URL invalid.
            parse_whole_link(head, within_underscores)?;
            let ends = |at: &usize| ends_at(rest, *at) || is_particle(rest, *at);
            &rest[..(head.len()..rest.len()).find(ends).unwrap_or(rest.len())]
        }
    };
    let link = parse_whole_link(link, within_underscores)?;
    Some(ParsedLink {
        end: at + link.end,
        ..link
    })
}

/// If the text begins with `http://` or `https://`, returns the length of the link up to the first letter or digit
/// behind its host. Trimming punctuation from a longer link never reaches that host.
fn head_len(text: &[char]) -> Option<usize> {
    let begins = |scheme: &&str| {
        let start = text.iter().take(scheme.len());
        start.map(char::to_ascii_lowercase).eq(scheme.chars())
    };
    let scheme = ["http://", "https://"].into_iter().find(begins)?.len();
    let is_slash = |c: &&char| matches!(c, '/' | '\\');
    let host = scheme + text[scheme..].iter().take_while(is_slash).count();
    let mut is_behind_host = false;
    for (at, c) in text.iter().enumerate().skip(host) {
        if ends_at(text, at) {
            return Some(at);
        }
        if is_behind_host && c.is_ascii_alphanumeric() {
            return Some(at + 1);
        }
        is_behind_host |= matches!(c, '/' | '?' | '#');
    }
    Some(text.len())
}

/// Parses a text that has only a URL and the punctuation after it.
fn parse_whole_link(link: &[char], within_underscores: bool) -> Option<ParsedLink> {
    let end = trimmed_len(link, within_underscores);
    let address: String = link[..end].iter().collect();
    let target = parse_address(&address).filter(|target| matches!(target, LinkTarget::Web(..)))?;
    let host = hidden_host(&address, &target);
    Some(ParsedLink { address, host, end })
}

fn ends_at(text: &[char], at: usize) -> bool {
    ends_link(text[at], text.get(at + 1).copied())
}

/// Returns whether a link ends before the character `c`: at a space, a quotation mark, or non-Latin punctuation such as
/// `。`, which may follow a link without a space. An apostrophe inside a word, as in `Duff's_device`, does not end the
/// link.
fn ends_link(c: char, next: Option<char>) -> bool {
    match c {
        '\'' | '’' => !next.is_some_and(|c| c.is_alphanumeric() || "_%(".contains(c)),
        '<' | '>' | '"' | '`' | '‘' | '“' | '”' | '„' | '«' | '»' | '‹' | '›' => true,
        '،' | '؛' | '؟' | '।' | '\u{feff}' => true,
        '\u{3001}'..='\u{3003}' | '\u{3008}'..='\u{301f}' => true,
        '\u{ff01}'..='\u{ff0f}' | '\u{ff1a}'..='\u{ff20}' => true,
        '\u{ff3b}'..='\u{ff3d}' | '\u{ff5b}'..='\u{ff65}' => true,
        c => c.is_whitespace(),
    }
}

/// Cuts off text that follows a link without a space, as is usual in Japanese or Thai. The link ends where a letter of
/// such a script follows the top-level domain, as in `example.comを`. It also ends where Hiragana follows a Latin
/// letter, because that Hiragana is a Japanese particle.
fn trim_unspaced_words(link: &[char]) -> &[char] {
    let slashes = link.iter().position(|c| *c == '/');
    let from = slashes.map_or(0, |at| link.len().min(at + 2));
    let path = |c: &char| matches!(c, '/' | '?' | '#');
    let host_end = link.iter().skip(from).position(path);
    let host_end = host_end.map_or(link.len(), |length| from + length);
    let last_part = link[..host_end].iter().rposition(|c| *c == '.');
    let last_part = last_part.map_or(from, |dot| dot + 1).max(from);
    let of_host = |c: &char| c.is_ascii_alphanumeric() || matches!(c, '-' | ':');
    let latin = link[last_part..host_end]
        .iter()
        .take_while(|c| of_host(c))
        .count();
    let behind = last_part + latin;
    if latin > 0 && link.get(behind).is_some_and(|c| is_unspaced(*c)) {
        return &link[..behind];
    }
    let particle = (1..link.len()).find(|at| is_particle(link, *at));
    &link[..particle.unwrap_or(link.len())]
}

fn is_particle(link: &[char], at: usize) -> bool {
    !link[at].is_ascii()
        && link[at].script() == Script::Hiragana
        && link[at - 1].is_ascii_alphanumeric()
}

/// Parses `[text](address)`, given the indices of its `[` (`open`) and its `]` (`close`).
pub fn parse_marked_link(text: &[char], open: usize, close: usize) -> Option<ParsedLink> {
    let label = &text[open + 1..close];
    if text.get(close + 1) != Some(&'(') || label.iter().all(|c| c.is_whitespace()) {
        return None;
    }
    let end = end_of_address(text, close + 2)?;
    let address: String = text[close + 2..end].iter().collect();
    let target = parse_address(&address)?;
    let host = hidden_host(&label.iter().collect::<String>(), &target);
    Some(ParsedLink {
        address,
        host,
        end: end + 1,
    })
}

/// Returns the index of the closing parenthesis after a URL, or `None` if the URL contains a character that is not
/// allowed.
fn end_of_address(text: &[char], from: usize) -> Option<usize> {
    let mut depth = 0;
    for (at, c) in text.iter().enumerate().skip(from) {
        match c {
            '<' | '>' | '"' | '`' => return None,
            c if c.is_whitespace() => return None,
            '(' => {
                depth += 1;
                if depth > PARENS_MAX {
                    return None;
                }
            }
            ')' if depth == 0 => return Some(at),
            ')' => depth -= 1,
            _ => {}
        }
    }
    None
}

/// Returns the link's length without the punctuation of the surrounding sentence, and without a closing bracket whose
/// opening bracket stands before the link.
fn trimmed_len(link: &[char], within_underscores: bool) -> usize {
    let mut count: HashMap<char, i64> = HashMap::new();
    for c in link
        .iter()
        .filter(|c| matches!(c, '(' | ')' | '[' | ']' | '{' | '}'))
    {
        *count.entry(*c).or_default() += 1;
    }
    let mut end = link.len();
    while end > 0 {
        let c = link[end - 1];
        let opening = match c {
            ')' => Some('('),
            ']' => Some('['),
            '}' => Some('{'),
            _ => None,
        };
        let of = |c: char| count.get(&c).copied().unwrap_or(0);
        if opening.is_some_and(|opening| of(c) > of(opening)) {
            *count.entry(c).or_default() -= 1;
        } else if !(TRAILING.contains(c) || (within_underscores && c == '_')) {
            break;
        }
        end -= 1;
    }
    end
}

fn parse_address(address: &str) -> Option<LinkTarget> {
    let (scheme, rest) = address.split_once(':')?;
    let usual = match scheme.to_ascii_lowercase().as_str() {
        "https" => ":443",
        "http" => ":80",
        "mailto" => {
            let mail = rest.split(['?', '#']).next().unwrap_or_default();
            return (!mail.is_empty()).then(|| LinkTarget::Mail(mail.to_lowercase()));
        }
        _ => return None,
    };
    if !rest.starts_with("//") {
        return None;
    }
    let url = Url::parse(address).ok()?;
    let port = url
        .port()
        .map_or_else(String::new, |port| format!(":{port}"));
    Some(LinkTarget::Web(format!("{}{port}", url.host_str()?), usual))
}

/// Returns the host that a link leads to, unless the label begins with exactly this host. Showing the host exposes a
/// label that names another host, uses lookalike letters of other scripts, or hides the host as in
/// `https://bank.test@evil.test`.
fn hidden_host(label: &str, target: &LinkTarget) -> Option<String> {
    let said = label.trim().to_lowercase();
    match target {
        LinkTarget::Mail(address) => {
            let says = said == *address || said == format!("mailto:{address}");
            (!says).then(|| shorten_host(address))
        }
        LinkTarget::Web(host, usual) => {
            let from = said
                .strip_prefix("https://")
                .or_else(|| said.strip_prefix("http://"));
            let from = from.unwrap_or(&said);
            let end = |c: char| matches!(c, '/' | '?' | '#') || c.is_whitespace();
            let first = from.split(end).next().unwrap_or_default();
            let plain = first.strip_suffix(usual).unwrap_or(first);
            let says = plain == host && !said.contains(char::is_whitespace);
            (!says).then(|| shorten_host(host))
        }
    }
}

fn shorten_host(host: &str) -> String {
    let chars = host.chars().count();
    if chars <= HOST_CHARS_MAX {
        return host.to_owned();
    }
    let tail = host.chars().skip(chars + 1 - HOST_CHARS_MAX);
    std::iter::once('…').chain(tail).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(5_000))]

        /// The web app first looks for the end of a link, and then trims it.
        #[test]
        fn reading_the_host_first_finds_the_same_link_as_the_web_app(
            text in "[hH]ttps?:/{1,3}([a1を日%@_,.:/?#() '\\\\]|\\[|\\]|\\.com|http://){0,10}",
            within_underscores: bool,
        ) {
            let text: Vec<char> = text.chars().collect();
            let end = (0..text.len()).find(|at| ends_at(&text, *at)).unwrap_or(text.len());
            let expected = parse_whole_link(trim_unspaced_words(&text[..end]), within_underscores);
            let found = parse_bare_link(&text, 0, within_underscores);
            prop_assert_eq!(found.map(|link| link.address), expected.map(|link| link.address));
        }
    }
}

//! Generates `docs/reference/REQUESTS.md` from the tables of requests and frames, with examples from the golden lines.
//!
//! It reads the tables as text, because their headings are plain comments, which a macro does not see.

use std::fmt::Write;

use crate::decode::decode;
use crate::golden_tests::{CLIENT, SERVER, type_of};
use crate::requests::{Right, RoomUse};
use crate::typescript::{RequestSignature, request_signatures};

const REQUESTS: &str = include_str!("../requests/table.rs");
const FRAMES: &str = include_str!("../requests/answer.rs");

/// A row of either table.
struct Row {
    /// The heading of the section that this row begins.
    heading: Option<&'static str>,
    comment: String,
    /// The type on the wire.
    name: &'static str,
    /// The name in Rust.
    variant: &'static str,
    lines: Vec<&'static str>,
}

pub(super) fn generate() -> String {
    let (signatures, types) = request_signatures();
    let requests = read_rows(REQUESTS, "requests! {");
    assert_eq!(requests.len(), signatures.len());

    let mut contents = String::from("\n| subject | requests |\n|---|---|");
    let mut sections = String::new();
    let mut previous_name = "";
    for (row, signature) in requests.iter().zip(&signatures) {
        if let Some(heading) = row.heading {
            write!(contents, "\n| {heading} |").unwrap();
            write!(sections, "\n## {heading}\n").unwrap();
        }
        if row.name == previous_name {
            sections += "\n---\n";
        } else {
            write!(contents, " [`{0}`](#{0})", row.name).unwrap();
            write!(sections, "\n### {}\n", row.name).unwrap();
        }
        previous_name = row.name;
        sections += &describe_request(row, signature);
    }

    let mut frames = read_rows(FRAMES, "frames! {");
    frames.sort_by_key(|row| row.name);
    let frames: String = frames.iter().map(describe_frame).collect();
    format!(
        "{contents}\n{sections}\n## Types of fields\n\n```ts\n{types}```\n\n## Answers and notices\n{frames}"
    )
}

fn read_rows(source: &'static str, start: &str) -> Vec<Row> {
    let lines = source.lines().skip_while(|line| *line != start);
    let mut rows: Vec<Row> = Vec::new();
    let mut heading = None;
    let mut comment = String::new();
    for line in lines.take_while(|line| *line != "}") {
        if let Some(text) = line.strip_prefix("    ///") {
            writeln!(comment, "{}", text.strip_prefix(' ').unwrap_or(text)).unwrap();
        } else if let Some(text) = line.strip_prefix("    // ") {
            heading = Some(text);
        } else if line.starts_with("    enum ") {
            comment.clear();
        } else if let Some(rest) = line.strip_prefix("    \"") {
            let (name, rest) = rest.split_once("\" ").unwrap();
            rows.push(Row {
                heading: heading.take(),
                comment: std::mem::take(&mut comment),
                name,
                variant: first_word(rest),
                lines: vec![line],
            });
        } else if let Some(row) = rows.last_mut() {
            row.lines.push(line);
        }
    }
    rows
}

fn describe_request(row: &Row, signature: &RequestSignature) -> String {
    assert!(!row.comment.is_empty(), "{} has no comment", row.variant);
    // Several rows can have one type, so only the variant tells whose example a line is.
    let (example, frame) = CLIENT
        .lines()
        .map(|line| (line, decode(line).unwrap().frame))
        .find(|(_, frame)| first_word(&format!("{frame:?}")) == row.variant)
        .unwrap_or_else(|| panic!("no golden line for {}", row.variant));
    let rule = frame.rule();
    let code = row.lines.concat();

    let mut text = format!("\n{}\n```json\n{example}\n```\n\n", row.comment);
    if !signature.fields.is_empty() {
        writeln!(text, "- Fields: `{}`", signature.fields).unwrap();
    }
    write!(text, "- From: {}", senders(rule.right)).unwrap();
    if matches!(rule.room, RoomUse::Joined(_)) {
        text += "; after `join`";
    }
    if code.contains(", Secret,") {
        text += "; on a secure connection";
    }
    let link = |name| format!("[`{name}`](#{name}-frame)");
    let links: Vec<_> = signature.answers.iter().map(link).collect();
    write!(text, "\n- Answer: {}", links.join(" or ")).unwrap();
    if let Some((_, rest)) = code.split_once("paged by ") {
        write!(text, ", in pages by `{}`", first_word(rest)).unwrap();
    }
    text + "\n"
}

fn senders(right: Right) -> &'static str {
    match right {
        Right::Anybody => "anybody",
        Right::AppSends => "people and apps",
        Right::AppReads => "people, and apps that read",
        Right::Person => "people",
        Right::Internal => "people, except external members",
    }
}

fn describe_frame(row: &Row) -> String {
    let example = SERVER.lines().find(|line| type_of(line) == row.name);
    let example = example.unwrap_or_else(|| panic!("no golden line for {}", row.name));
    let parts = [
        format!("### {} frame\n", row.name),
        row.comment.clone(),
        format!("```json\n{example}\n```\n"),
        commented_fields(row),
    ];
    let parts: Vec<_> = parts.into_iter().filter(|part| !part.is_empty()).collect();
    format!("\n{}", parts.join("\n"))
}

/// Lists the fields that have a comment in the row.
fn commented_fields(row: &Row) -> String {
    let mut list = String::new();
    let mut comment = String::new();
    for line in row.lines.iter().map(|line| line.trim()) {
        if let Some(text) = line.strip_prefix("///") {
            comment += text;
        } else if !comment.is_empty() && !line.starts_with('#') {
            writeln!(list, "- `{}`:{comment}", first_word(line)).unwrap();
            comment.clear();
        }
    }
    list
}

fn first_word(text: &str) -> &str {
    let mut words = text.split(|c: char| !c.is_alphanumeric() && c != '_');
    words.next().unwrap_or_default()
}

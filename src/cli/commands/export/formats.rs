//! The formats of `chat export`: JSON lines as in the protocol, Markdown, and an HTML page.

use std::collections::HashMap;
use std::fmt::Write as _;
use std::io::{self, Write};
use std::path::PathBuf;

use chat_markup::{Alignment, Block, Inline, Link, Mark, Table, parse_blocks};
use chat_protocol::requests::PageEvent;
use chat_protocol::server::{Message, RoomInfo, RoomList};
use chat_protocol::text::{clean, clean_to_edit};
use chat_protocol::{MessageId, ServerFrame, Ts};
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use serde::Serialize;

use super::ExportFormat;
use super::files::{link_into, with_plain_labels};
use super::markdown::{escape, quoted, quoted_blocks};
use crate::cli::output::message_format::{escape_json, frame_line};
use crate::cli::reading::timeline::PendingEvents;

/// The beginning of an HTML page. It contains no script and loads nothing.
const HTML_HEAD: &str = "<!doctype html>
<html>
<head>
<meta charset=\"utf-8\">
<meta name=\"viewport\" content=\"width=device-width\">
<title>chat</title>
<style>
body { font: 16px/1.5 system-ui, sans-serif; max-width: 50rem; margin: 2rem auto; padding: 0 1rem }
h2 { border-bottom: 1px solid #ccc } h3 { color: #666; font-size: 1rem }
article { margin: .5rem 0 } article p, article ul, article ol { margin: 0 } p { white-space: pre-wrap }
time, .quoted, .reactions, .event { color: #666; font-size: .85rem } pre { background: #f4f4f4; padding: .5rem; overflow: auto }
table { border-collapse: collapse } th, td { border: 1px solid #ccc; padding: .1rem .5rem } h4, h5, h6 { font-size: 1rem; margin: 0 }
</style>
</head>
<body>
";

/// Writes rooms and their messages in one of the formats.
pub(super) struct ExportWriter<W: Write> {
    format: ExportFormat,
    output: W,
    zone: TimeZone,
    /// The day of the last message. Each day gets a heading.
    day: Option<Date>,
    /// The folder in which the export has the files of its messages.
    pub files_folder: Option<PathBuf>,
    pending: PendingEvents,
    /// The headlines of the room's pages. An event names its page, because other messages stand between the two.
    headlines: HashMap<MessageId, String>,
}

/// A page's line in JSON. The timeline is a field of it, so that every line remains a room or a message.
#[derive(Serialize)]
struct PageLine<'a> {
    #[serde(flatten)]
    frame: ServerFrame,
    timeline: &'a [PageEvent],
}

impl<W: Write> ExportWriter<W> {
    pub(crate) fn new(format: ExportFormat, output: W) -> ExportWriter<W> {
        ExportWriter {
            format,
            output,
            zone: TimeZone::system(),
            day: None,
            files_folder: None,
            pending: PendingEvents::default(),
            headlines: HashMap::new(),
        }
    }

    pub(super) fn begin(&mut self) -> io::Result<()> {
        match self.format {
            ExportFormat::Html => self.output.write_all(HTML_HEAD.as_bytes()),
            ExportFormat::Json | ExportFormat::Markdown => Ok(()),
        }
    }

    pub(super) fn begin_room(&mut self, room: &RoomInfo) -> io::Result<()> {
        self.day = None;
        let name = clean(&room.room, false);
        let topic = clean(&room.topic, false);
        match self.format {
            ExportFormat::Json => {
                let rooms = RoomList {
                    rooms: vec![room.clone()],
                };
                self.output
                    .write_all(frame_line(&ServerFrame::Rooms(rooms)).as_bytes())
            }
            ExportFormat::Markdown if topic.is_empty() => {
                writeln!(self.output, "# {}\n", escape(&name))
            }
            ExportFormat::Markdown => {
                writeln!(self.output, "# {}\n\n{}\n", escape(&name), quoted(&topic))
            }
            ExportFormat::Html => {
                let name = escape_html(&name);
                let topic = escape_html(&topic);
                writeln!(self.output, "<h2>{name}</h2>\n<p>{topic}</p>")
            }
        }
    }

    /// `timeline` is empty unless the message is a page.
    pub(crate) fn message(&mut self, message: &Message, timeline: &[PageEvent]) -> io::Result<()> {
        if self.format == ExportFormat::Json {
            let frame = ServerFrame::NewMessage(message.clone());
            let line = if timeline.is_empty() {
                frame_line(&frame)
            } else {
                escape_json(&serde_json::to_string(&PageLine { frame, timeline })?) + "\n"
            };
            return self.output.write_all(line.as_bytes());
        }
        for event in self.pending.take_before(message.ts) {
            self.event(&event)?;
        }
        if !timeline.is_empty() {
            let headline = chat_markup::headline(message.text.as_deref().unwrap_or_default());
            self.headlines.insert(message.id.clone(), headline);
            self.pending.add(timeline);
        }
        let time = self.begin_line(message.ts)?;
        let said = message.text.as_deref();
        let mut said = said.map(|text| parse_blocks(&clean_to_edit(&with_plain_labels(text))));
        if let (Some(folder), Some(blocks)) = (&self.files_folder, &mut said) {
            link_into(folder, message, blocks);
        }
        let text = match self.format {
            ExportFormat::Html => html_message(message, said.as_deref(), &time),
            _ => markdown_message(message, said.as_deref(), &time),
        };
        self.output.write_all(text.as_bytes())
    }

    pub(super) fn end_room(&mut self) -> io::Result<()> {
        for event in self.pending.take_all() {
            self.event(&event)?;
        }
        self.headlines.clear();
        Ok(())
    }

    pub(crate) fn end(&mut self) -> io::Result<()> {
        if self.format == ExportFormat::Html {
            self.output.write_all(b"</body>\n</html>\n")?;
        }
        self.output.flush()
    }

    fn event(&mut self, event: &PageEvent) -> io::Result<()> {
        let time = self.begin_line(event.at)?;
        let text = clean(&event.text, false);
        let page = self.headlines.get(&event.page);
        let page = clean(page.map_or("", String::as_str), false);
        if self.format == ExportFormat::Html {
            let [text, page, id] = [&*text, &*page, event.page.as_str()].map(escape_html);
            writeln!(
                self.output,
                "<p class=\"event\"><time>{time}</time> {text} (<a href=\"#{id}\">{page}</a>)</p>"
            )
        } else {
            let [text, page] = [&*text, &*page].map(escape);
            writeln!(self.output, "{time} -- {text} ({page})\n")
        }
    }

    /// Writes a heading if a new day has begun, and returns the time of day.
    fn begin_line(&mut self, time: Ts) -> io::Result<String> {
        let moment = Timestamp::from_microsecond(time.0).unwrap_or_default();
        let moment = moment.to_zoned_datetime(self.zone.clone());
        if self.day.replace(moment.date()) != Some(moment.date()) {
            let day = moment.strftime("%A, %Y-%m-%d");
            match self.format {
                ExportFormat::Html => writeln!(self.output, "<h3>{day}</h3>")?,
                _ => writeln!(self.output, "## {day}\n")?,
            }
        }
        Ok(moment.strftime("%H:%M").to_string())
    }
}

fn reactions(message: &Message) -> String {
    let each = message.reactions.iter().map(|(emoji, names)| {
        let names: Vec<String> = names.iter().map(|name| clean(name, false)).collect();
        format!("{} {}", clean(emoji, false), names.join(", "))
    });
    each.collect::<Vec<_>>().join("  ")
}

/// Formats a message as Markdown: a line with the author and time, then the text as a quote.
fn markdown_message(message: &Message, said: Option<&[Block]>, time: &str) -> String {
    let from = escape(&clean(&message.from, false));
    let mut text = format!("**{from}** {time}");
    for (is_set, mark) in [
        (message.reply_to.is_some(), " (reply)"),
        (message.edited.is_some(), " (edited)"),
    ] {
        text.push_str(if is_set { mark } else { "" });
    }
    let said = said.map_or("(deleted)".into(), quoted_blocks);
    text.push_str(&format!("\n\n{said}\n\n"));
    if !message.reactions.is_empty() {
        text.push_str(&format!("{}\n\n", escape(&reactions(message))));
    }
    text
}

fn html_message(message: &Message, said: Option<&[Block]>, time: &str) -> String {
    // An id contains the nonce, which the sender has chosen.
    let id = escape_html(message.id.as_str());
    let from = escape_html(&clean(&message.from, false));
    let mut html = format!("<article id=\"{id}\"><b>{from}</b> <time>{time}</time>");
    if let Some(original) = &message.reply_to {
        let original = escape_html(original.as_str());
        let _ = write!(
            html,
            " <a class=\"quoted\" href=\"#{original}\">in reply</a>"
        );
    }
    if message.edited.is_some() {
        html.push_str(" <time>(edited)</time>");
    }
    match said {
        Some(blocks) => write_blocks(blocks, &mut html),
        None => html.push_str("<p><i>(deleted)</i></p>"),
    }
    if !message.reactions.is_empty() {
        let reactions = escape_html(&reactions(message));
        let _ = write!(html, "<span class=\"reactions\">{reactions}</span>");
    }
    html.push_str("</article>\n");
    html
}

fn write_blocks(blocks: &[Block], html: &mut String) {
    for block in blocks {
        match block {
            Block::Paragraph(parts) => {
                html.push_str("<p>");
                write_inline(parts, html);
                html.push_str("</p>");
            }
            Block::Heading { level, text } => {
                // Rooms and days have the levels up to 3.
                let level = (level + 3).min(6);
                let _ = write!(html, "<h{level}>");
                write_inline(text, html);
                let _ = write!(html, "</h{level}>");
            }
            Block::Table(table) => write_table(table, html),
            Block::Code { text, .. } => {
                let _ = write!(html, "<pre>{}</pre>", escape_html(text));
            }
            Block::Quote(blocks) => {
                html.push_str("<blockquote>");
                write_blocks(blocks, html);
                html.push_str("</blockquote>");
            }
            Block::List(items) => {
                html.push_str("<ul>");
                for item in items {
                    let task = item.done.map(|done| if done { "☑" } else { "☐" });
                    let signs: Vec<&str> = item.number.as_deref().into_iter().chain(task).collect();
                    if signs.is_empty() {
                        html.push_str("<li>");
                    } else {
                        let signs = escape_html(&signs.join(" "));
                        let _ = write!(html, "<li style=\"list-style-type: '{signs} '\">");
                    }
                    write_blocks(&item.blocks, html);
                    html.push_str("</li>");
                }
                html.push_str("</ul>");
            }
        }
    }
}

fn write_table(table: &Table, html: &mut String) {
    html.push_str("<table>");
    for (at, row) in table.rows.iter().enumerate() {
        let tag = if at == 0 { "th" } else { "td" };
        html.push_str("<tr>");
        for (cell, alignment) in row.iter().zip(&table.alignments) {
            let side = match alignment {
                Alignment::Left => "left",
                Alignment::Center => "center",
                Alignment::Right => "right",
            };
            let _ = write!(html, "<{tag} style=\"text-align: {side}\">");
            write_inline(cell, html);
            let _ = write!(html, "</{tag}>");
        }
        html.push_str("</tr>");
    }
    html.push_str("</table>");
}

fn write_inline(parts: &[Inline], html: &mut String) {
    for part in parts {
        match part {
            Inline::Text(text) | Inline::Mention(text) | Inline::Room(text) => {
                html.push_str(&escape_html(text));
            }
            Inline::Code(code) => {
                let _ = write!(html, "<code>{}</code>", escape_html(code));
            }
            Inline::Marked(mark, parts) => {
                let tag = match mark {
                    Mark::Strong => "strong",
                    Mark::Emphasis => "em",
                    Mark::Strike => "s",
                };
                let _ = write!(html, "<{tag}>");
                write_inline(parts, html);
                let _ = write!(html, "</{tag}>");
            }
            Inline::Link(link) => write_link(link, html),
        }
    }
}

fn write_link(link: &Link, html: &mut String) {
    let address = escape_html(&link.address);
    let _ = write!(html, "<a rel=\"noreferrer\" href=\"{address}\">");
    write_inline(&link.label, html);
    html.push_str("</a>");
    if let Some(host) = &link.host {
        let _ = write!(html, " ({})", escape_html(host));
    }
}

fn escape_html(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            '\'' => escaped.push_str("&#39;"),
            c => escaped.push(c),
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use chat_protocol::{MessageId, Nonce, Origin, Ts, Uid};

    use super::*;

    fn message(text: Option<&str>) -> Message {
        let uid = Uid::parse("aaaa").unwrap();
        let nonce = Nonce::parse("1").unwrap();
        Message {
            room: "ops".to_owned(),
            id: MessageId::new(&uid, &nonce),
            from: "alice".to_owned(),
            uid,
            ts: Ts(1_763_800_000_000_000),
            origin: Origin::parse("n1-aaaa").unwrap(),
            seq: 1,
            text: text.map(str::to_owned),
            nonce,
            reply_to: None,
            edited: None,
            deleted: text.is_none(),
            reactions: [("👍".to_owned(), vec!["bob".to_owned()])].into(),
            late: false,
        }
    }

    fn export(format: ExportFormat, message: &Message) -> String {
        let mut output = Vec::new();
        let mut writer = ExportWriter::new(format, &mut output);
        writer.message(message, &[]).unwrap();
        String::from_utf8(output).unwrap()
    }

    #[test]
    fn text_stays_text_in_an_html_page() {
        let text = "<script>alert(1)</script> **bold** `a<b` https://example.com/?a=\"b\"";
        let html = export(ExportFormat::Html, &message(Some(text)));
        assert!(
            html.contains("&lt;script&gt;alert(1)&lt;/script&gt; <strong>bold</strong>"),
            "{html}"
        );
        assert!(
            html.contains("<code>a&lt;b</code>") && !html.contains("<script"),
            "{html}"
        );
        assert!(html.contains("👍 bob"), "{html}");
        let deleted = export(ExportFormat::Html, &message(None));
        assert!(deleted.contains("(deleted)"), "{deleted}");
    }

    #[test]
    fn an_html_page_has_headings_tasks_and_tables() {
        let text = "# Plan\n- [x] ship\n\n| n |\n|--:|\n| <1 |";
        let html = export(ExportFormat::Html, &message(Some(text)));
        for part in [
            "<h4>Plan</h4>",
            "'☑ '\"><p>ship</p>",
            "<th style=\"text-align: right\">n</th>",
            "<td style=\"text-align: right\">&lt;1</td>",
        ] {
            assert!(html.contains(part), "{html}");
        }
    }

    #[test]
    fn markup_in_a_nonce_stays_text_in_an_html_page() {
        let mut reply = message(Some("hello"));
        let nonce = Nonce::parse("\"><script>alert(1)</script>").unwrap();
        reply.id = MessageId::new(&reply.uid, &nonce);
        reply.reply_to = Some(reply.id.clone());
        let html = export(ExportFormat::Html, &reply);
        let id = "aaaa.&quot;&gt;&lt;script&gt;alert(1)&lt;/script&gt;";
        assert!(html.contains(&format!("<article id=\"{id}\">")), "{html}");
        assert!(html.contains(&format!("href=\"#{id}\">")), "{html}");
    }

    fn export_page_with_reply(format: ExportFormat) -> String {
        let page = message(Some("DiskFull"));
        let mut reply = message(Some("on it"));
        reply.ts.0 += 2;
        let event = |after: i64, text: &str| PageEvent {
            page: page.id.clone(),
            at: Ts(page.ts.0 + after),
            kind: "paged".to_owned(),
            text: text.to_owned(),
        };
        let mut output = Vec::new();
        let mut writer = ExportWriter::new(format, &mut output);
        let timeline = [event(-1, "paged <bo>"), event(3, "resolved")];
        writer.message(&page, &timeline).unwrap();
        writer.message(&reply, &[]).unwrap();
        writer.end_room().unwrap();
        String::from_utf8(output).unwrap()
    }

    #[test]
    fn the_events_of_a_page_follow_it_between_the_other_messages() {
        for (format, paged) in [
            (ExportFormat::Markdown, "paged \\<bo>"),
            (ExportFormat::Html, "paged &lt;bo&gt;"),
        ] {
            let text = export_page_with_reply(format);
            let places = ["DiskFull", paged, "on it", "resolved"].map(|part| text.find(part));
            assert!(places[0].is_some() && places.is_sorted(), "{text}");
        }
    }

    #[test]
    fn in_json_the_timeline_is_a_field_of_its_page() {
        let text = export_page_with_reply(ExportFormat::Json);
        let lines = Vec::from_iter(text.lines());
        assert_eq!(lines.len(), 2);
        let frame = ServerFrame::decode(lines[0]).unwrap();
        assert_eq!(frame, ServerFrame::NewMessage(message(Some("DiskFull"))));
        let page: serde_json::Value = serde_json::from_str(lines[0]).unwrap();
        assert_eq!(page["timeline"][1]["text"], "resolved");
    }

    #[test]
    fn a_json_line_is_the_message_as_in_the_protocol() {
        let message = message(Some("hello\u{9b}2J"));
        let line = export(ExportFormat::Json, &message);
        let frame = ServerFrame::decode(line.trim_end()).unwrap();
        assert_eq!(frame, ServerFrame::NewMessage(message));
        assert!(line.contains("hello\\u009b2J"), "{line}");
    }
}

//! Extracts the URLs of a text's links, so that the user can copy them: terminals cannot open a URL that wraps over
//! several rows. Also extracts the text outside of links and code, and the text without its markup.

use super::alert_labels;
use super::blocks::{Block, parse_blocks};
use super::forwarded::remove_forwarded;
use super::inline::{Inline, Mark};

const HEADLINE_CHARS_MAX: usize = 100;

/// The part of a headline that an alert's labels may take. The rest is for its name, its state and its summary.
const LABELS_CHARS_MAX: usize = 40;

/// The heading of a message about alerts begins with one of these.
const ALERT_STATES: [&str; 4] = [
    "🔥 firing",
    "✅ resolved",
    "⚠️",
    "continued in another message",
];

/// Returns the URLs of all links, in order of appearance and without duplicates.
pub fn link_addresses(text: &str) -> Vec<String> {
    let mut found = Vec::new();
    for inline in leaves(blocks_of(text)) {
        if let Inline::Link(link) = inline
            && !found.contains(&link.address)
        {
            found.push(link.address);
        }
    }
    found
}

/// Returns the pieces of a text that can mention somebody: all but code, links and forwarded messages.
pub fn prose(text: &str) -> Vec<String> {
    let mut blocks = blocks_of(text);
    remove_forwarded(&mut blocks);
    let pieces = leaves(blocks)
        .into_iter()
        .filter_map(|inline| match inline {
            Inline::Text(text) | Inline::Mention(text) | Inline::Room(text) => Some(text),
            Inline::Code(_) | Inline::Link(_) | Inline::Marked(..) => None,
        });
    pieces.collect()
}

/// Returns a text as people read it, without its markup and with the labels of its links.
pub fn plain_text(text: &str) -> String {
    if super::is_plain(text) {
        text.to_owned()
    } else {
        plain_blocks(parse_blocks(text))
    }
}

/// Returns the beginning of a text as one plain line, for a list.
pub fn excerpt(text: &str) -> String {
    const CHARS_MAX: usize = 200;
    one_line(&plain_text(text), CHARS_MAX)
}

/// Returns a short line that tells a page from others, also when a narrow screen cuts it off. It leaves out the leading
/// mentions, and moves a label behind the bold name that follows it: `@oncall firing: **DiskFull**` becomes
/// `DiskFull · firing`. An alert's headline is the beginning of its [summary](alert_summary).
pub fn headline(text: &str) -> String {
    if let Some(summary) = alert_summary(text) {
        return one_line(&summary, HEADLINE_CHARS_MAX);
    }
    let mut blocks = parse_blocks(text);
    if let Some(Block::Paragraph(inlines)) = blocks.first_mut() {
        remove_leading_mentions(inlines);
        move_label_behind_name(inlines);
    }
    match one_line(&plain_blocks(blocks), HEADLINE_CHARS_MAX) {
        line if line.is_empty() => one_line(&plain_text(text), HEADLINE_CHARS_MAX),
        line => line,
    }
}

/// Returns the message about an alert as a plain text that begins with its name and its most telling labels, as in
/// `DiskFull · db1 · 🔥 firing`. Returns `None` for any other message, and for an alert without labels.
pub fn alert_summary(text: &str) -> Option<String> {
    let heading_at = ALERT_STATES
        .iter()
        .filter_map(|state| text.find(state))
        .min()?;
    let (mentions, alert) = text.split_at(heading_at);
    if !mentions
        .split_whitespace()
        .all(|word| word.starts_with('@'))
    {
        return None;
    }
    let mut blocks = parse_blocks(alert).into_iter();
    let Block::Paragraph(inlines) = blocks.next()? else {
        return None;
    };
    let mut inlines = inlines.into_iter();
    let (Inline::Text(state), Inline::Marked(Mark::Strong, name)) =
        (inlines.next()?, inlines.next()?)
    else {
        return None;
    };
    let state = state.strip_suffix(": ")?;
    let name = plain_inlines(name);
    let paragraph = plain_inlines(inlines.collect());
    let mut lines = Vec::from_iter(paragraph.split('\n'));
    let label_line = lines
        .iter()
        .rposition(|line| !alert_labels::in_line(line).is_empty());
    let shared = label_line.map(|at| alert_labels::in_line(lines[at]));
    let has_list = matches!(blocks.as_slice().first(), Some(Block::List(_)));
    let rest = plain_blocks(blocks.collect());
    let newest = rest.lines().next().filter(|_| has_list);
    let own = newest.map(alert_labels::in_line);
    let mut labels = alert_labels::ranked(own.unwrap_or_default(), shared.unwrap_or_default());
    if labels.is_empty() {
        return None;
    }
    // The name gives way to the first label, and further labels give way to the name. The state keeps its sign.
    let room = HEADLINE_CHARS_MAX - " ·  · 🔥…".chars().count();
    let left = room.saturating_sub(name.chars().count());
    let count = alert_labels::fitting(&labels, left.min(LABELS_CHARS_MAX));
    let left_out = labels.split_off(count);
    let shown = one_line(&labels.join(", "), LABELS_CHARS_MAX);
    let name = one_line(&name, room - shown.chars().count());
    if let Some(at) = label_line.filter(|at| left_out.is_empty() && !lines[*at].contains(" · ")) {
        lines.remove(at);
    }
    lines.extend(rest.lines());
    Some(format!("{name} · {shown} · {state}{}", lines.join("\n")))
}

fn remove_leading_mentions(inlines: &mut Vec<Inline>) {
    let is_separator = |c: char| c.is_whitespace() || matches!(c, ',' | ':');
    let is_address = |inline: &&Inline| match inline {
        // In a language without spaces, a mention may include the words that follow the name.
        Inline::Mention(mention) => mention.is_ascii(),
        Inline::Text(text) => text.chars().all(is_separator),
        _ => false,
    };
    let count = inlines.iter().take_while(is_address).count();
    inlines.drain(..count);
    if let Some(Inline::Text(text)) = inlines.first_mut() {
        *text = text.trim_start_matches(is_separator).to_owned();
    }
}

fn move_label_behind_name(inlines: &mut Vec<Inline>) {
    let [Inline::Text(label), Inline::Marked(Mark::Strong, _), ..] = inlines.as_slice() else {
        return;
    };
    if let Some(label) = label.strip_suffix(": ") {
        let moved = Inline::Text(format!(" · {label}"));
        inlines.remove(0);
        inlines.insert(1, moved);
    }
}

fn one_line(plain: &str, chars_max: usize) -> String {
    let line = Vec::from_iter(plain.split_whitespace()).join(" ");
    match line.chars().nth(chars_max) {
        Some(_) => line.chars().take(chars_max - 1).chain(['…']).collect(),
        None => line,
    }
}

fn plain_blocks(blocks: Vec<Block>) -> String {
    let row =
        |cells: Vec<Vec<Inline>>| Vec::from_iter(cells.into_iter().map(plain_inlines)).join(" | ");
    let lines = blocks.into_iter().flat_map(|block| match block {
        Block::Paragraph(text) | Block::Heading { text, .. } => vec![plain_inlines(text)],
        Block::Table(table) => table.rows.into_iter().map(row).collect(),
        Block::Quote(blocks) => vec![plain_blocks(blocks)],
        Block::List(items) => items
            .into_iter()
            .map(|item| plain_blocks(item.blocks))
            .collect(),
        Block::Code { text, .. } => vec![text],
    });
    Vec::from_iter(lines).join("\n")
}

fn plain_inlines(inlines: Vec<Inline>) -> String {
    let texts = inlines.into_iter().map(|inline| match inline {
        Inline::Text(text) | Inline::Code(text) | Inline::Mention(text) | Inline::Room(text) => {
            text
        }
        Inline::Marked(_, inner) => plain_inlines(inner),
        Inline::Link(link) => plain_inlines(link.label),
    });
    texts.collect()
}

fn blocks_of(text: &str) -> Vec<Block> {
    if super::is_plain(text) {
        return vec![Block::Paragraph(vec![Inline::Text(text.to_owned())])];
    }
    parse_blocks(text)
}

/// Returns the parts of all texts in order, with their emphasis removed.
fn leaves(blocks: Vec<Block>) -> Vec<Inline> {
    let leaves = blocks.into_iter().flat_map(|block| match block {
        Block::Paragraph(text) | Block::Heading { text, .. } => without_emphasis(text),
        Block::Table(table) => {
            without_emphasis(table.rows.into_iter().flatten().flatten().collect())
        }
        Block::Quote(blocks) => leaves(blocks),
        Block::List(items) => leaves(items.into_iter().flat_map(|item| item.blocks).collect()),
        Block::Code { .. } => Vec::new(),
    });
    leaves.collect()
}

fn without_emphasis(inlines: Vec<Inline>) -> Vec<Inline> {
    let leaves = inlines.into_iter().flat_map(|inline| match inline {
        Inline::Marked(_, inner) => without_emphasis(inner),
        leaf => vec![leaf],
    });
    leaves.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headings_tasks_and_the_cells_of_tables_are_prose() {
        let text = "## Ann\n- [x] bo\n\ncy | `dan`\n-|-\n@eve | https://a.example";
        assert_eq!(prose(text), ["Ann", "bo", "cy", "@eve"]);
        assert_eq!(link_addresses(text), ["https://a.example"]);
    }

    #[test]
    fn link_addresses_are_found_in_all_markup_except_code() {
        let text = "see **https://a.example/x**, [the notes](https://b.example).\n\
                    > https://c.example\n- https://a.example/x\n```\nhttps://code.example\n```";
        let wanted = [
            "https://a.example/x",
            "https://b.example",
            "https://c.example",
        ];
        assert_eq!(link_addresses(text), wanted);
        assert!(link_addresses("none here").is_empty());
    }

    #[test]
    fn a_headline_begins_with_what_tells_a_page_from_others_and_loses_no_word() {
        for (text, expected) in [
            (
                "@oncall 🔥 firing (2): **[DiskFull](https://a.example/)** (critical)\nhost=db1",
                "DiskFull · db1 · 🔥 firing (2) (critical)",
            ),
            ("@ann, @bo: the shop is down", "the shop is down"),
            ("@ann do **not** restart db2", "do not restart db2"),
            ("the shop is down, @ann", "the shop is down, @ann"),
            ("@oncall", "@oncall"),
            ("@oncall\n```\nexit 1\n```", "exit 1"),
            ("", ""),
        ] {
            assert_eq!(headline(text), expected);
        }
    }

    #[test]
    fn an_alerts_headline_has_the_labels_that_tell_it_from_its_siblings() {
        let prose = "Filesystem has less than 3% space left. ".repeat(9);
        for (text, beginning) in [
            (
                format!("@oncall @jörg\n🔥 firing: **Disk** (critical)\n{prose}\nfstype=ext4, instance=db1:9100, job=node, mountpoint=/var\nsince 10:00"),
                "Disk · db1:9100, /var, fstype=ext4, job=node · 🔥 firing (critical) Filesystem",
            ),
            (
                format!("@oncall 🔥 firing (2): **Disk**\n{prose}\njob=node\n- host=db2 · 3 % left\n- host=db1 · 5 % left\n\nsince 10:00"),
                "Disk · db2, job=node · 🔥 firing (2) Filesystem",
            ),
            (
                "✅ resolved after 3 min: **Disk** (error)\nload: a=b\nclass=disk, source=db1, or db2".to_owned(),
                "Disk · db1, or db2, class=disk · ✅ resolved after 3 min (error) load: a=b",
            ),
            (
                "🔥 firing: **Lag**\nqueue=mail · values: A=97".to_owned(),
                "Lag · queue=mail · 🔥 firing queue=mail · values: A=97",
            ),
            ("🔥 firing: **Lag** (critical)\nsince 10:00".to_owned(), "Lag · 🔥 firing (critical) since 10:00"),
            ("note: **Lag**\nhost=db1".to_owned(), "Lag · note host=db1"),
        ] {
            assert!(headline(&text).starts_with(beginning), "{}", headline(&text));
        }
    }

    #[test]
    fn a_long_name_leaves_room_for_the_host() {
        let line = headline(&format!(
            "🔥 firing: **{}**\nclass=disk, source=db1",
            "x".repeat(150)
        ));
        assert!(line.ends_with("x… · db1 · 🔥…"), "{line}");
        assert_eq!(line.chars().count(), HEADLINE_CHARS_MAX);
    }
}

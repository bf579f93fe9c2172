//! Converts a text from an IRC client to Markdown.

use chat_protocol::text::clean_to_edit;

/// IRC's codes that turn a style on and off, each with its mark in Markdown, from the outermost to the innermost.
const STYLES: [(char, &str); 4] = [
    ('\u{1e}', "~~"),
    ('\u{2}', "**"),
    ('\u{1d}', "*"),
    ('\u{11}', "`"),
];

const COLOUR: char = '\u{3}';
const HEX_COLOUR: char = '\u{4}';
const RESET: char = '\u{f}';

/// Turns bold, italics, strikethrough and monospace into Markdown. Drops colours and all other control characters.
pub fn to_markdown(text: &str) -> String {
    let lines: Vec<String> = text.split('\n').map(line_to_markdown).collect();
    clean_to_edit(&lines.join("\n"))
}

fn line_to_markdown(line: &str) -> String {
    let mut markdown = String::new();
    let mut run = String::new();
    let mut styles = [false; STYLES.len()];
    let mut chars = line.chars();
    while let Some(c) = chars.next() {
        let style = STYLES.iter().position(|(code, _)| *code == c);
        if style.is_some() || c == RESET {
            push_run(&mut markdown, &std::mem::take(&mut run), styles);
        }
        match (c, style) {
            (_, Some(style)) => styles[style] = !styles[style],
            (RESET, _) => styles = Default::default(),
            (COLOUR, _) => chars = after_colours(chars.as_str(), 2, 10).chars(),
            (HEX_COLOUR, _) => chars = after_colours(chars.as_str(), 6, 16).chars(),
            (c, None) => run.push(c),
        }
    }
    push_run(&mut markdown, &run, styles);
    markdown
}

/// Appends text of one style. Spaces at its ends stay outside the marks, where Markdown needs them.
fn push_run(markdown: &mut String, run: &str, styles: [bool; STYLES.len()]) {
    let words = run.trim();
    if words.is_empty() {
        return markdown.push_str(run);
    }
    let marks = STYLES.iter().zip(styles).filter(|(_, is_on)| *is_on);
    let marks = marks.map(|((_, mark), _)| *mark);
    markdown.push_str(&run[..run.len() - run.trim_start().len()]);
    markdown.extend(marks.clone().chain([words]).chain(marks.rev()));
    markdown.push_str(&run[run.trim_end().len()..]);
}

/// Skips the number of a foreground colour, and that of a background colour after a comma.
pub fn after_colours(text: &str, digits_max: usize, radix: u32) -> &str {
    let digits = |text: &str| {
        let start = text.chars().take(digits_max);
        start.take_while(|c| c.is_digit(radix)).count()
    };
    let (foreground, rest) = text.split_at(digits(text));
    match rest.strip_prefix(',') {
        Some(background) if !foreground.is_empty() && digits(background) > 0 => {
            &background[digits(background)..]
        }
        Some(_) | None => rest,
    }
}

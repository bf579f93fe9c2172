//! Checks the manual: each link leads to a file and a heading, and each command parses.

use std::fs;
use std::path::{Path, PathBuf};

use clap::error::ErrorKind;

use super::spellings;
use crate::cli::{Program, clap_definition};

struct Document {
    path: PathBuf,
    prose: Vec<String>,
    shell_lines: Vec<String>,
}

impl Document {
    fn read(path: PathBuf) -> Document {
        let text = fs::read_to_string(&path).unwrap().replace("\\\n", " ");
        let mut prose = Vec::new();
        let mut shell_lines = Vec::new();
        let mut language = None;
        for line in text.lines().map(str::trim) {
            match (
                line.strip_prefix("```").filter(|it| !it.contains('`')),
                language,
            ) {
                (Some(opened), None) => language = Some(opened),
                (Some(_), Some(_)) => language = None,
                (None, None) => prose.push(line.to_owned()),
                (None, Some("" | "sh")) => shell_lines.push(line.to_owned()),
                (None, Some(_)) => shell_lines.extend(line.strip_prefix("$ ").map(str::to_owned)),
            }
        }
        Document {
            path,
            prose,
            shell_lines,
        }
    }

    fn all() -> Vec<Document> {
        let root = Path::new(env!("CARGO_MANIFEST_DIR"));
        let entries = ["", "docs", "docs/dev", "docs/reference"]
            .into_iter()
            .flat_map(|it| fs::read_dir(root.join(it)).unwrap());
        let paths = entries.map(|it| it.unwrap().path());
        paths
            .filter(|it| it.extension().is_some_and(|end| end == "md"))
            .map(Document::read)
            .collect()
    }

    /// Returns the pieces of the prose that are between backticks, or the others.
    fn pieces(&self, is_code: bool) -> impl Iterator<Item = &str> {
        self.prose
            .iter()
            .flat_map(move |line| line.split('`').skip(usize::from(is_code)).step_by(2))
    }

    fn links(&self) -> impl Iterator<Item = &str> {
        let starts = self
            .pieces(false)
            .flat_map(|it| it.split("](").skip(1).chain(it.split("src=\"").skip(1)));
        starts
            .filter_map(|it| it.split([')', '"']).next())
            .filter(|it| !it.contains("://"))
    }

    fn has_anchor(&self, anchor: &str) -> bool {
        self.prose
            .iter()
            .filter(|it| it.starts_with('#'))
            .any(|heading| {
                let words =
                    heading.replace(|c: char| !c.is_alphanumeric() && !" -_".contains(c), "");
                words.trim().to_lowercase().replace(' ', "-") == anchor
            })
    }
}

/// Returns the chat's commands in a line of the shell.
fn commands(line: &str) -> Vec<(Program, Vec<String>)> {
    let words = shell_words::split(&line.replace("$(date +%F)", "DATE").replace("<(echo ", ""))
        .unwrap_or_default();
    let parts =
        words.split(|it| ["|", "||", "&&", "&", "<", ">", ">>", "2>&1"].contains(&it.as_str()));
    let command = |part: &[String]| {
        Some((
            Program::ALL
                .into_iter()
                .find(|it| part.first().is_some_and(|name| name == it.name()))?,
            part.to_vec(),
        ))
    };
    parts.filter_map(command).collect()
}

/// A sentence may name a command without its arguments, and any command may have placeholders such as `URL`.
fn parse(program: Program, words: &[String], is_in_sentence: bool) -> Result<(), clap::Error> {
    if program == Program::Chat && spellings::parse(words.iter().map(Into::into).collect()).is_ok()
    {
        return Ok(());
    }
    let has_placeholder = words
        .iter()
        .any(|it| it.matches(char::is_uppercase).count() > 2 || it.contains(['…', '$']));
    let is_excused = |error: &clap::Error| match error.kind() {
        ErrorKind::DisplayHelp | ErrorKind::DisplayVersion => true,
        ErrorKind::UnknownArgument | ErrorKind::InvalidSubcommand | ErrorKind::ArgumentConflict => {
            false
        }
        ErrorKind::ValueValidation => has_placeholder,
        _ => is_in_sentence,
    };
    let error = clap_definition(program).try_get_matches_from(words).err();
    error.filter(|it| !is_excused(it)).map_or(Ok(()), Err)
}

#[test]
fn every_link_leads_to_a_file_and_a_heading() {
    let mut count = 0;
    let mut broken = Vec::new();
    for document in Document::all() {
        for link in document.links() {
            let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if file.is_empty() {
                document.path.clone()
            } else {
                document.path.with_file_name(file)
            };
            count += 1;
            if !target.exists() || !(anchor.is_empty() || Document::read(target).has_anchor(anchor))
            {
                broken.push(format!("{}: {link}", document.path.display()));
            }
        }
    }
    assert!(
        count > 300 && broken.is_empty(),
        "of {count}:\n{}",
        broken.join("\n")
    );
}

#[test]
fn every_command_parses() {
    let mut count = 0;
    let mut rejected = Vec::new();
    // These have earlier commands, a diagram of crates, and examples that `reference` checks.
    let others = ["CHANGELOG.md", "ARCHITECTURE.md", "COMMANDS.md"];
    for document in Document::all()
        .iter()
        .filter(|it| !others.iter().any(|name| it.path.ends_with(name)))
    {
        let in_blocks = document.shell_lines.iter().map(|it| (it.as_str(), false));
        // The protocol's signed texts begin with `chat` too.
        let in_sentences = document.pieces(true).filter(|it| !it.contains(" proof v1"));
        for (line, is_in_sentence) in in_blocks.chain(in_sentences.map(|it| (it, true))) {
            for (program, words) in commands(line) {
                count += 1;
                let error = parse(program, &words, is_in_sentence).err();
                rejected.extend(
                    error.map(|it| format!("{}: {line}: {}", document.path.display(), it.kind())),
                );
            }
        }
    }
    assert!(
        count > 300 && rejected.is_empty(),
        "of {count}:\n{}",
        rejected.join("\n")
    );
}

#[test]
fn a_mistaken_command_is_noticed() {
    for line in [
        "chat room make-private ops",
        "date | chat tail ops --loud",
        "chat-web --port 80",
    ] {
        let (program, words) = commands(line).remove(0);
        assert!(parse(program, &words, true).is_err(), "{line}");
    }
}

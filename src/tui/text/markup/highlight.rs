//! Splits code into tokens with the library `synoptic`. The library builds a table for each language, which takes one
//! or two milliseconds when code in that language is first shown. (The library `syntect` takes 27 ms for each language,
//! and 31 MiB for five of them.)

use std::cell::RefCell;
use std::collections::HashMap;

use synoptic::{Highlighter, TokOpt, from_extension};

/// Maximum number of languages whose tables are cached; a table takes half a MiB.
const HIGHLIGHTERS_MAX: usize = 6;

thread_local! {
    /// The cached highlighters. Building one takes longer than using it, and a message may have hundreds of code
    /// blocks.
    static HIGHLIGHTERS: RefCell<HashMap<&'static str, Highlighter>> = RefCell::default();
}

/// The kinds of tokens that the client distinguishes. The web client uses the same kinds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenKind {
    Plain,
    Comment,
    Keyword,
    String,
    Number,
    Name,
    Type,
    Added,
    Removed,
}

/// Lines of code, each split into tokens.
pub type Tokens = Vec<Vec<(TokenKind, String)>>;

/// Maps the language names that people write after a code fence to `synoptic`'s name for the language.
const LANGUAGES: &[(&[&str], &str)] = &[
    (&["rust", "rs"], "rs"),
    (&["python", "python3", "py"], "py"),
    (
        &[
            "bash", "sh", "shell", "zsh", "fish", "console", "make", "makefile", "mk",
        ],
        "sh",
    ),
    (&["javascript", "js", "jsx", "mjs", "node"], "js"),
    (&["typescript", "ts", "tsx"], "ts"),
    (&["json", "jsonc"], "json"),
    (&["c", "h"], "c"),
    (&["cpp", "c++", "cc", "hpp", "cxx"], "cpp"),
    (&["csharp", "cs", "c#"], "cs"),
    (&["css", "scss"], "css"),
    (&["diff", "patch"], "diff"),
    (&["go", "golang"], "go"),
    (&["haskell", "hs"], "hs"),
    (&["html", "htm"], "html"),
    (&["xml", "svg"], "xml"),
    (&["java"], "java"),
    (&["kotlin", "kt"], "kt"),
    (&["lua"], "lua"),
    (&["nu", "nushell"], "nu"),
    (&["php"], "php"),
    (&["r"], "r"),
    (&["ruby", "rb"], "rb"),
    (&["scala"], "scala"),
    (&["dart"], "dart"),
    (&["sql", "sqlite", "postgres", "mysql"], "sql"),
    (&["swift"], "swift"),
    (&["toml", "ini", "conf", "cfg"], "toml"),
    (&["yaml", "yml"], "yaml"),
    (&["tex", "latex"], "tex"),
    (&["asm", "nasm"], "asm"),
];

/// Splits code into tokens, line by line. A line in an unknown language is a single token.
pub fn highlight(language: &str, code: &str) -> Tokens {
    let lines: Vec<String> = code.split('\n').map(str::to_owned).collect();
    let name = language.to_lowercase();
    let known = LANGUAGES
        .iter()
        .find(|(names, _)| names.contains(&name.as_str()));
    let coloured = known.and_then(|(_, extension)| {
        HIGHLIGHTERS.with_borrow_mut(|kept| {
            if !kept.contains_key(extension) && kept.len() >= HIGHLIGHTERS_MAX {
                kept.clear();
            }
            let highlighter = match kept.remove(extension) {
                Some(highlighter) => highlighter,
                None => from_extension(extension, 1)?,
            };
            // The highlighter is taken out of the cache for this call, so that a panic cannot leave a corrupt
            // highlighter in the cache.
            let (highlighter, tokens) = tokenize(highlighter, &lines);
            kept.insert(extension, highlighter);
            Some(tokens)
        })
    });
    coloured.unwrap_or_else(|| {
        let plain = |line| vec![(TokenKind::Plain, line)];
        lines.into_iter().map(plain).collect()
    })
}

fn tokenize(mut highlighter: Highlighter, lines: &[String]) -> (Highlighter, Tokens) {
    highlighter.run(lines);
    let tokens = lines.iter().enumerate().map(|(at, line)| {
        let tokens = highlighter.line(at, line).into_iter();
        let tokens: Vec<(TokenKind, String)> = tokens
            .map(|token| match token {
                TokOpt::Some(text, name) => (token_kind(&name), text),
                TokOpt::None(text) => (TokenKind::Plain, text),
            })
            .collect();
        // If the tokens do not add up to the original line, show the line without colours.
        let whole: String = tokens.iter().map(|(_, text)| text.as_str()).collect();
        if whole == *line {
            tokens
        } else {
            vec![(TokenKind::Plain, line.clone())]
        }
    });
    let tokens = tokens.collect();
    (highlighter, tokens)
}

fn token_kind(name: &str) -> TokenKind {
    match name {
        "comment" | "quote" => TokenKind::Comment,
        "keyword" | "kw" | "boolean" | "tag" | "macro" => TokenKind::Keyword,
        "string" | "character" | "link" | "regex" => TokenKind::String,
        "digit" | "number" => TokenKind::Number,
        "function" | "attribute" | "key" | "heading" | "header" => TokenKind::Name,
        "struct" | "type" | "namespace" | "table" | "global" | "self" | "reference" => {
            TokenKind::Type
        }
        "insertion" => TokenKind::Added,
        "deletion" => TokenKind::Removed,
        _ => TokenKind::Plain,
    }
}

//! A file as a message of Slack describes it.

use std::fs::File;
use std::os::unix::fs::FileExt;

use serde_json::Value;

/// Slack shows files of these modes in its own editor, and has no download of them.
const EDITOR_MODES: [&str; 4] = ["canvas", "list", "quip", "space"];

/// An export appends its token to each address like this.
const TOKEN_PARAMETER: &str = "t=xox";

#[derive(Clone)]
pub(super) struct SharedFile {
    /// Empty for a file without one.
    pub id: String,
    pub name: String,
    /// It can contain a token, so it must not be stored or shown.
    pub download: Option<String>,
    /// The address of a document that is kept at another service.
    pub external: Option<String>,
    pub size: Option<u64>,
}

impl SharedFile {
    /// Returns whether a copy can be this file. Without a valid token, Slack sends its sign-in page and no error, and tools
    /// that export a workspace save that page under the file's name.
    pub(super) fn matches(&self, copy: &File) -> bool {
        if let Some(size) = self.size.filter(|size| *size > 0) {
            return copy.metadata().is_ok_and(|metadata| metadata.len() == size);
        }
        let mut start = [0; 64];
        let length = copy.read_at(&mut start, 0).unwrap_or(0);
        let start = start[..length].trim_ascii_start().to_ascii_lowercase();
        let is_page = start.starts_with(b"<!doctype html") || start.starts_with(b"<html");
        !is_page || self.may_be_page()
    }

    pub(super) fn may_be_page(&self) -> bool {
        self.size.is_some_and(|size| size > 0)
            || [".html", ".htm"]
                .iter()
                .any(|ending| self.name.to_lowercase().ends_with(ending))
    }

    pub(super) fn new(file: &Value) -> SharedFile {
        let text = |field: &str| file[field].as_str().filter(|text| !text.is_empty());
        let address = |fields: [&str; 2]| {
            let mut all = fields.into_iter().filter_map(text);
            all.find(|url| url.starts_with("https://") || url.starts_with("http://"))
        };
        let mode = text("mode").unwrap_or_default();
        let is_external = file["is_external"] == true || mode == "external";
        let has_download = !is_external && !EDITOR_MODES.contains(&mode);
        SharedFile {
            id: text("id").unwrap_or_default().to_owned(),
            name: text("name")
                .or(text("title"))
                .unwrap_or("unavailable")
                .to_owned(),
            download: address(["url_private_download", "url_private"])
                .filter(|_| has_download)
                .map(str::to_owned),
            external: address(["external_url", "url_private"])
                .filter(|_| is_external)
                .map(str::to_owned),
            size: file["size"].as_u64(),
        }
    }
}

/// Returns an address, or a text with addresses, without the tokens of Slack's exports.
pub(super) fn without_tokens(text: &str) -> String {
    let mut kept = String::new();
    let mut rest = text;
    while let Some(at) = rest.find(TOKEN_PARAMETER) {
        let (before, parameter) = rest.split_at(at);
        kept += before;
        if !kept.ends_with(['?', '&']) {
            kept += TOKEN_PARAMETER;
            rest = &parameter[TOKEN_PARAMETER.len()..];
            continue;
        }
        let is_of_token = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '%' | '_');
        rest = parameter["t=".len()..].trim_start_matches(is_of_token);
        match rest.strip_prefix('&') {
            Some(others) => rest = others,
            None => drop(kept.pop()),
        }
    }
    kept + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_token_leaves_an_address() {
        for (text, kept) in [
            ("https://a.example/f?t=xoxe-1-2a", "https://a.example/f"),
            (
                "(https://a.example/f?t=xoxe-1&v=2)",
                "(https://a.example/f?v=2)",
            ),
            (
                "https://a.example/f?v=2&t=xoxe-1 and",
                "https://a.example/f?v=2 and",
            ),
            (
                "https://a.example/f?t=30 let t=xoxo",
                "https://a.example/f?t=30 let t=xoxo",
            ),
        ] {
            assert_eq!(without_tokens(text), kept);
        }
    }
}

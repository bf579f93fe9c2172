//! The path prefix under which a proxy serves the web app, such as `/chat/` in `https://example.org/chat/`. This code does
//! no I/O.
//!
//! The web app requests everything relative to its own URL. If the proxy strips the path prefix from requests, the web
//! bridge needs no setting. Otherwise the operator sets `--base-path`, and the web bridge strips the prefix itself.

use std::fmt;
use std::str::FromStr;

use axum::http::Uri;
use axum::http::uri::PathAndQuery;

/// A path that begins and ends with a slash and is not `/`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BasePath(String);

/// The error for a text that is not a valid path.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a path is like /chat/, of letters, digits and \"-\", \"_\", \".\", \"~\"")]
pub struct BadBasePath;

impl FromStr for BasePath {
    type Err = BadBasePath;

    /// Parses the path. The slashes at both ends are optional.
    fn from_str(text: &str) -> Result<BasePath, BadBasePath> {
        let inner = text.strip_prefix('/').unwrap_or(text);
        let inner = inner.strip_suffix('/').unwrap_or(inner);
        let allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.' | '~');
        let is_part = |part: &str| {
            !part.is_empty() && part != "." && part != ".." && part.chars().all(allowed)
        };
        if inner.split('/').all(is_part) {
            Ok(BasePath(format!("/{inner}/")))
        } else {
            Err(BadBasePath)
        }
    }
}

impl fmt::Display for BasePath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl BasePath {
    /// Returns whether `path` is the base path without its trailing slash, such as `/chat`. The web app cannot be served
    /// there, because a browser would resolve the web app's relative URLs one folder too high.
    pub fn lacks_slash(&self, path: &str) -> bool {
        self.0.strip_suffix('/') == Some(path)
    }

    fn strip<'a>(&self, path: &'a str) -> Option<&'a str> {
        let rest = path.strip_prefix(self.0.as_str())?;
        // The result begins with the slash before `rest`.
        Some(&path[path.len() - rest.len() - 1..])
    }
}

/// Strips the base path and extra leading slashes from `uri`. Returns `None` if there is nothing to strip. Extra
/// slashes come from a proxy that replaces `/chat` by `/`, and so turns `/chat/ws` into `//ws`.
pub fn internal_uri(base: Option<&BasePath>, uri: &Uri) -> Option<Uri> {
    let path = uri.path();
    let inner = base.and_then(|base| base.strip(path)).unwrap_or(path);
    let slashes = inner.len() - inner.trim_start_matches('/').len();
    let inner = &inner[slashes.saturating_sub(1)..];
    if inner == path {
        return None;
    }
    let target = match uri.query() {
        Some(query) => format!("{inner}?{query}"),
        None => inner.to_owned(),
    };
    let mut parts = uri.clone().into_parts();
    parts.path_and_query = Some(PathAndQuery::try_from(target).ok()?);
    Uri::from_parts(parts).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn base(text: &str) -> BasePath {
        text.parse().unwrap()
    }

    #[test]
    fn a_path_may_be_given_without_its_slashes() {
        for (text, path) in [
            ("/chat/", "/chat/"),
            ("chat", "/chat/"),
            ("/team-a/chat", "/team-a/chat/"),
        ] {
            assert_eq!(base(text).to_string(), path);
        }
        for bad in [
            "",
            "/",
            "//",
            "/a//b/",
            "/../x",
            "https://x/chat",
            "/a b/",
            "/a?b",
            "/%2e/",
        ] {
            assert_eq!(bad.parse::<BasePath>(), Err(BadBasePath), "{bad}");
        }
    }

    #[test]
    fn requests_work_with_and_without_the_base_path() {
        let chat = base("/chat/");
        let router_sees = |base, asked: &str| {
            let uri: Uri = asked.parse().unwrap();
            internal_uri(base, &uri).unwrap_or(uri).to_string()
        };
        for (asked, seen) in [
            ("/chat/", "/"),
            ("/chat/ws", "/ws"),
            ("/chat/poll?after=1&wait=2", "/poll?after=1&wait=2"),
            ("/chat//ws", "/ws"),
            ("/ws", "/ws"),
            ("/", "/"),
            ("/chat", "/chat"),
            ("/chats/ws", "/chats/ws"),
            ("/x/chat/ws", "/x/chat/ws"),
        ] {
            assert_eq!(router_sees(Some(&chat), asked), seen, "{asked}");
        }
        assert_eq!(router_sees(None, "//ws?x"), "/ws?x");
        assert_eq!(router_sees(None, "/chat/ws"), "/chat/ws");
        assert!(chat.lacks_slash("/chat") && !chat.lacks_slash("/chat/") && !chat.lacks_slash("/"));
    }
}

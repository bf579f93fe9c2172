//! Derives a description such as "Firefox on Linux" from `User-Agent`, for the user's list of devices.

/// Pairs of a substring of `User-Agent` and the browser that it identifies. The first match wins, because a
/// `User-Agent` also names other browsers: that of Edge contains `Chrome/`, and that of Chrome contains `Safari/`.
const BROWSERS: [(&str, &str); 6] = [
    ("Edg", "Edge"),
    ("OPR/", "Opera"),
    ("Firefox/", "Firefox"),
    ("FxiOS/", "Firefox"),
    ("Chrome/", "Chrome"),
    ("Safari/", "Safari"),
];

/// Pairs of a substring of `User-Agent` and the operating system that it identifies. The first match wins, because the
/// `User-Agent` of Android also contains `Linux`.
const SYSTEMS: [(&str, &str); 7] = [
    ("iPhone", "iPhone"),
    ("iPad", "iPad"),
    ("Android", "Android"),
    ("CrOS", "ChromeOS"),
    ("Windows", "Windows"),
    ("Mac OS", "macOS"),
    ("Linux", "Linux"),
];

/// A browser and its system, such as Firefox on Linux.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BrowserName {
    browser: &'static str,
    system: Option<&'static str>,
}

impl BrowserName {
    /// Returns the browser with this `User-Agent`; `None` for a script, and for a browser that is not known.
    pub fn of(agent: &str) -> Option<BrowserName> {
        let find = |names: &[(&str, &'static str)]| {
            let found = names.iter().find(|(word, _)| agent.contains(word));
            found.map(|(_, name)| *name)
        };
        Some(BrowserName {
            browser: find(&BROWSERS)?,
            system: find(&SYSTEMS),
        })
    }
}

impl std::fmt::Display for BrowserName {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.browser)?;
        match self.system {
            Some(system) => write!(f, " on {system}"),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_browser_is_named_by_what_tells_it_from_those_it_imitates() {
        let mozilla = "Mozilla/5.0 ";
        for (agent, name) in [
            (
                "(X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0",
                "Firefox on Linux",
            ),
            (
                "(Linux; Android 10; K) AppleWebKit/537.36 Chrome/143.0 Mobile Safari/537.36",
                "Chrome on Android",
            ),
            (
                "(Windows NT 10.0; Win64) AppleWebKit/537.36 Chrome/143.0 Safari/537.36 Edg/143.0",
                "Edge on Windows",
            ),
            (
                "(iPhone; CPU iPhone OS 18_1 like Mac OS X) Version/18.1 Mobile/15E148 Safari/604.1",
                "Safari on iPhone",
            ),
            (
                "(Macintosh; Intel Mac OS X 10_15_7) Version/18.1 Safari/605.1.15",
                "Safari on macOS",
            ),
        ] {
            let browser = BrowserName::of(&format!("{mozilla}{agent}"));
            assert_eq!(browser.unwrap().to_string(), name);
        }
        assert_eq!(BrowserName::of("curl/8.14.1"), None);
    }
}

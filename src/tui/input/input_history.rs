//! The history of sent lines, which Up and Down recall.

/// Maximum number of lines to remember.
const LINES_MAX: usize = 200;

#[derive(Clone, Debug, Default)]
pub struct InputHistory {
    lines: Vec<String>,
    /// The index of the line that the composer shows, or `None` if it shows no line of the history.
    browsing: Option<usize>,
}

impl InputHistory {
    pub fn push(&mut self, line: String) {
        self.browsing = None;
        if self.lines.last() == Some(&line) {
            return;
        }
        if self.lines.len() == LINES_MAX {
            self.lines.remove(0);
        }
        self.lines.push(line);
    }

    /// Returns the index of the previous line. Skips lines equal to the text in the composer, since recalling them
    /// would change nothing.
    pub fn previous(&self, shown: &str) -> Option<usize> {
        let from = self.browsing.unwrap_or(self.lines.len());
        self.lines[..from].iter().rposition(|line| line != shown)
    }

    pub fn recall(&mut self, at: usize) -> Option<String> {
        let line = self.lines.get(at).cloned()?;
        self.browsing = Some(at);
        Some(line)
    }

    /// Recalls the line after the shown one, or returns `None` if there is none.
    pub fn forward(&mut self) -> Option<String> {
        let next = self.browsing.take()? + 1;
        self.recall(next)
    }

    pub fn is_browsing(&self) -> bool {
        self.browsing.is_some()
    }

    /// Stops browsing the history, because the user is typing a new text. The next recall starts at the latest line.
    pub fn stop_browsing(&mut self) {
        self.browsing = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn earlier_lines_come_back_newest_first_without_repeating_the_shown_one() {
        let mut lines = InputHistory::default();
        let back = |lines: &mut InputHistory, shown: &str| lines.recall(lines.previous(shown)?);
        assert_eq!(back(&mut lines, "x"), None);
        lines.push("one".into());
        lines.push("two".into());
        lines.push("two".into());
        assert_eq!(back(&mut lines, "draft").unwrap(), "two");
        assert_eq!(back(&mut lines, "two").unwrap(), "one");
        assert_eq!(back(&mut lines, "one"), None);
        assert_eq!(lines.forward().unwrap(), "two");
        assert_eq!(lines.forward(), None);
        assert!(!lines.is_browsing());
        assert_eq!(back(&mut lines, "two").unwrap(), "one");
    }
}

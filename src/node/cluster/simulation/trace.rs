//! Records as text what happens in a simulated cluster, for the person who examines a failed check.

use std::time::Duration;

/// Maximum number of lines; the oldest are dropped, because the last ones are the most useful.
const LINES_MAX: usize = 4_000;

#[derive(Default)]
pub struct Trace {
    lines: std::collections::VecDeque<String>,
}

impl Trace {
    pub fn record(&mut self, now: Duration, line: impl FnOnce() -> String) {
        if self.lines.len() == LINES_MAX {
            self.lines.pop_front();
        }
        let line = line();
        self.lines
            .push_back(format!("{:>9.3} s  {line}", now.as_secs_f64()));
    }

    pub fn text(&self) -> String {
        let lines: Vec<&str> = self.lines.iter().map(String::as_str).collect();
        lines.join("\n")
    }
}

//! The lines that wait for a client, and the label of the command that is being answered.

use super::line::{Line, format_tag, with_tag};

#[derive(Debug, Default)]
pub struct Output {
    lines: String,
    response: Option<Box<LabeledResponse>>,
    batches: u32,
}

/// The response to a command with a label. One line or one batch carries the label itself, and more need a batch around
/// them, so the lines wait until the command ends.
#[derive(Debug)]
struct LabeledResponse {
    label: String,
    lines: String,
    /// The batch around the response, once the client has got its start.
    batch: Option<String>,
}

impl Output {
    /// Adds lines that answer no command.
    pub fn send(&mut self, lines: &str) {
        self.lines.push_str(lines);
    }

    /// Adds lines that answer the present command.
    pub fn reply(&mut self, lines: &str) {
        match self.response.as_deref_mut() {
            None => self.lines.push_str(lines),
            Some(response) => match &response.batch {
                None => response.lines.push_str(lines),
                Some(batch) => self.lines.push_str(&nested(lines, batch)),
            },
        }
    }

    pub fn begin_response(&mut self, label: &str) {
        self.response = Some(Box::new(LabeledResponse {
            label: format_tag("label", label),
            lines: String::new(),
            batch: None,
        }));
    }

    pub fn is_labeled(&self) -> bool {
        self.response.is_some()
    }

    /// Forgets the label of a command that a later command answers.
    pub fn cancel_response(&mut self) {
        self.response = None;
    }

    /// Sends the response so far, and from now on each line at once, so that no other line overtakes them.
    pub fn stream_response(&mut self, server: &str) {
        let Some(mut response) = self.response.take() else {
            return;
        };
        if response.batch.is_none() {
            let batch = self.next_batch();
            let start = batch_start(server, &batch, &["labeled-response"]);
            self.send(&with_tag(&start, &response.label));
            self.send(&nested(&std::mem::take(&mut response.lines), &batch));
            response.batch = Some(batch);
        }
        self.response = Some(response);
    }

    pub fn end_response(&mut self, server: &str) {
        let Some(response) = &self.response else {
            return;
        };
        if !is_one_line_or_batch(&response.lines) {
            self.stream_response(server);
        }
        let Some(response) = self.response.take() else {
            return;
        };
        self.send(&match response.batch {
            Some(batch) => batch_end(server, &batch),
            None if response.lines.is_empty() => {
                with_tag(&Line::new(server, "ACK").end(), &response.label)
            }
            None => with_tag(&response.lines, &response.label),
        });
    }

    /// Returns the lines as a batch. `params` begins with its type.
    pub fn batch(&mut self, server: &str, params: &[&str], lines: &str) -> String {
        let batch = self.next_batch();
        batch_start(server, &batch, params) + &nested(lines, &batch) + &batch_end(server, &batch)
    }

    pub fn reserve(&mut self, bytes: usize) {
        self.lines.reserve(bytes);
    }

    pub fn waiting_bytes(&self) -> usize {
        self.lines.len()
    }

    /// Removes the lines together with their memory.
    pub fn take(&mut self) -> String {
        std::mem::take(&mut self.lines)
    }

    fn next_batch(&mut self) -> String {
        self.batches = self.batches.wrapping_add(1);
        format!("b{}", self.batches)
    }
}

fn batch_start(server: &str, batch: &str, params: &[&str]) -> String {
    let line = Line::new(server, "BATCH").param(&format!("+{batch}"));
    line.params(params).end()
}

fn batch_end(server: &str, batch: &str) -> String {
    Line::new(server, "BATCH").param(&format!("-{batch}")).end()
}

/// The gateway always writes the tag `batch` first.
fn is_in_batch(line: &str) -> bool {
    line.starts_with("@batch=")
}

/// Puts the lines into a batch. Those of an inner batch stay in that one.
fn nested(lines: &str, batch: &str) -> String {
    let tag = format_tag("batch", batch);
    let nest = |line: &str| {
        if is_in_batch(line) {
            line.to_owned()
        } else {
            with_tag(line, &tag)
        }
    };
    lines.split_inclusive('\n').map(nest).collect()
}

fn is_one_line_or_batch(lines: &str) -> bool {
    let mut outer = lines.lines().filter(|line| !is_in_batch(line)).skip(1);
    match (outer.next(), outer.next()) {
        (None, _) => true,
        (Some(last), None) => last.split(' ').nth(1) == Some("BATCH"),
        (Some(_), Some(_)) => false,
    }
}

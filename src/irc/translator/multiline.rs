//! Collects a `draft/multiline` batch from the client into one message.

use chat_protocol::limits::TEXT_CHARS_MAX;

use super::Translator;
use super::sending::{Outgoing, reply_tag};
use crate::capabilities::MULTILINE_LINES_MAX;
use crate::line::Command;
use crate::render::{CONCAT_TAG, MULTILINE_BATCH};

/// The batch that the client has begun.
pub(super) struct Draft {
    id: String,
    target: String,
    /// The label of the batch's first line, which the response to its last line carries.
    label: Option<String>,
    /// `None` once the batch was refused. Its further lines are skipped.
    message: Option<Outgoing>,
    lines: usize,
}

impl Translator {
    pub(super) fn batch(&mut self, command: &Command) {
        let edge = command.param(0);
        if let Some(id) = edge.strip_prefix('+') {
            if self.draft.is_some() {
                self.refuse_draft(&["MULTILINE_INVALID"], "The batch was not ended");
            }
            return self.begin_draft(id, command);
        }
        let is_end = |draft: &mut Box<Draft>| edge.strip_prefix('-') == Some(&draft.id);
        match self.draft.take_if(is_end).map(|draft| *draft) {
            Some(Draft { message: None, .. }) => {}
            Some(Draft {
                message: Some(message),
                target,
                label,
                ..
            }) => {
                self.begin_response(label.as_deref());
                self.send_message(target, message);
            }
            None => self.fail(&["BATCH", "MULTILINE_INVALID"], "No such batch is open"),
        }
    }

    fn begin_draft(&mut self, id: &str, command: &Command) {
        self.out.cancel_response();
        self.draft = Some(Box::new(Draft {
            id: id.to_owned(),
            target: command.param(2).to_owned(),
            label: command.tag("label").map(str::to_owned),
            message: Some(Outgoing {
                is_notice: false,
                text: String::new(),
                reply_to: reply_tag(command),
            }),
            lines: 0,
        }));
        if command.param(1) != MULTILINE_BATCH || command.param(2).is_empty() {
            let text = "A batch has the type draft/multiline, and a target";
            self.refuse_draft(&["MULTILINE_INVALID"], text);
        }
    }

    pub(super) fn add_to_draft(&mut self, command: &Command) {
        let is_open = |draft: &&mut Box<Draft>| command.tag("batch") == Some(&draft.id);
        let Some(draft) = self.draft.as_mut().filter(is_open) else {
            return self.fail(&["BATCH", "MULTILINE_INVALID"], "No such batch is open");
        };
        let Some(message) = &mut draft.message else {
            return;
        };
        let target = command.param(0);
        let text = command.param(1);
        let is_notice = command.name == "NOTICE";
        let is_concat = command.tag(CONCAT_TAG).is_some();
        let is_mixed = draft.lines > 0 && is_notice != message.is_notice;
        if draft.lines > 0 && !is_concat {
            message.text.push('\n');
        }
        message.text.push_str(text);
        message.is_notice = is_notice;
        draft.lines += 1;
        if is_mixed || !(is_notice || command.name == "PRIVMSG") {
            let text = "A batch has either PRIVMSG or NOTICE lines";
            self.refuse_draft(&["MULTILINE_INVALID"], text);
        } else if !target.eq_ignore_ascii_case(&draft.target) {
            let params = ["MULTILINE_INVALID_TARGET", &draft.target.clone(), target];
            self.refuse_draft(&params, "All lines of a batch must have the same target");
        } else if is_concat && text.is_empty() {
            self.refuse_draft(
                &["MULTILINE_INVALID"],
                "A blank line cannot continue another line",
            );
        } else if draft.lines > MULTILINE_LINES_MAX {
            let params = ["MULTILINE_MAX_LINES", &MULTILINE_LINES_MAX.to_string()];
            self.refuse_draft(&params, "The message has too many lines");
        } else if message.text.chars().count() > TEXT_CHARS_MAX {
            let params = ["MULTILINE_MAX_BYTES", &TEXT_CHARS_MAX.to_string()];
            self.refuse_draft(&params, "The message is too long");
        }
    }

    /// Gives up the batch, one of whose lines was refused, so that no message is sent with a line missing.
    pub(super) fn discard_draft(&mut self) {
        self.refuse_draft(&["MULTILINE_INVALID"], "A line of the batch is invalid");
    }

    fn refuse_draft(&mut self, params: &[&str], text: &str) {
        if let Some(draft) = &mut self.draft
            && draft.message.take().is_some()
        {
            let label = draft.label.take();
            self.begin_response(label.as_deref());
            self.fail(
                &[&["BATCH"], params].concat(),
                &format!("{text}; it was not sent"),
            );
        }
    }
}

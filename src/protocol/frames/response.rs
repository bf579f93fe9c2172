//! A server's line: a frame, with the id of the request that it answers.

use std::borrow::Cow;

use serde::de::Error;
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::limits::SERVER_LINE_BYTES_MAX;
use crate::{ErrorCode, Re, Refusal, ServerFrame};

/// Most lines fit into a buffer of this size.
const USUAL_LINE_BYTES: usize = 256;

/// One line from a server.
#[derive(Clone, Debug, PartialEq)]
pub struct Response {
    /// The answer, or a notice.
    pub frame: ServerFrame,
    /// The id of the request; `None` for a notice, and if the request had none.
    pub re: Option<Re>,
}

impl Response {
    /// Returns the response to the request with this id.
    pub fn to(re: Option<Re>, answer: impl Into<ServerFrame>) -> Response {
        Response {
            frame: answer.into(),
            re,
        }
    }

    /// Parses a line from a server.
    ///
    /// # Errors
    /// Fails if this version does not know the frame; a client ignores such a line.
    pub fn decode(line: &str) -> Result<Response, serde_json::Error> {
        #[derive(Deserialize)]
        struct Head<'a> {
            #[serde(rename = "type", borrow)]
            name: Cow<'a, str>,
            re: Option<Re>,
        }

        // Two scans of the line cost less than the copy of all fields that serde makes for a tagged enum.
        let Head { name, re } = serde_json::from_str(line)?;
        let frame = ServerFrame::read(&name, line)?;
        Ok(Response { frame, re })
    }

    /// Returns one line of JSON with its line end.
    pub fn encode(&self) -> Vec<u8> {
        let mut line = Vec::with_capacity(USUAL_LINE_BYTES);
        self.encode_into(&mut line);
        line
    }

    /// Appends one line of JSON with its line end. If a client could not read so long a line, appends an error instead.
    pub fn encode_into(&self, output: &mut Vec<u8>) {
        let start = output.len();
        self.frame.write(self.re.as_ref(), output);
        if output.len() - start > SERVER_LINE_BYTES_MAX {
            output.truncate(start);
            let message = "the answer does not fit into a line of 1 MiB; ask for it in pages";
            let refusal = Refusal::new(ErrorCode::LineTooLong, message);
            ServerFrame::from(refusal).write(self.re.as_ref(), output);
        }
    }
}

impl From<ServerFrame> for Response {
    fn from(frame: ServerFrame) -> Response {
        Response { frame, re: None }
    }
}

impl From<Refusal> for ServerFrame {
    fn from(refusal: Refusal) -> ServerFrame {
        ServerFrame::Error(refusal.into())
    }
}

impl ServerFrame {
    /// Parses a line from a server, without its `re`.
    ///
    /// # Errors
    /// As [`Response::decode`].
    pub fn decode(line: &str) -> Result<ServerFrame, serde_json::Error> {
        Response::decode(line).map(|response| response.frame)
    }

    /// Returns the frame as a notice: one line of JSON with its line end.
    pub fn encode(&self) -> Vec<u8> {
        let mut line = Vec::with_capacity(USUAL_LINE_BYTES);
        self.encode_into(&mut line);
        line
    }

    /// Appends the frame as a notice.
    pub fn encode_into(&self, output: &mut Vec<u8>) {
        self.write(None, output);
    }

    fn write(&self, re: Option<&Re>, output: &mut Vec<u8>) {
        let start = output.len();
        serde_json::to_writer(&mut *output, self).expect("plain data always becomes JSON");
        if let Some(re) = re {
            let first_comma = || output[start..].iter().position(|byte| *byte == b',');
            let after_type = self.has_re_after_type().then(first_comma).flatten();
            let at = after_type.map_or(output.len() - 1, |offset| start + offset);
            re.insert_into(output, at);
        }
        output.push(b'\n');
    }

    /// A frame keeps its bytes from release to release, because scripts match them. All others end with `re`.
    fn has_re_after_type(&self) -> bool {
        use ServerFrame::*;

        matches!(
            self,
            Sent(_)
                | Ok(_)
                | Error(_)
                | Pong(_)
                | Session(_)
                | Room(_)
                | Rooms(_)
                | Topic(_)
                | UserListUpdate(_)
                | History(_)
                | Results(_)
                | Stats(_)
                | Ticket(_)
                | Tickets { .. }
                | Devices { .. }
                | App { .. }
                | People { .. }
                | Removed { .. }
                | Access { .. }
                | Retention { .. }
                | Audit { .. }
        )
    }
}

impl<'de> Deserialize<'de> for ServerFrame {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<ServerFrame, D::Error> {
        let line = Box::<RawValue>::deserialize(from)?;
        ServerFrame::decode(line.get()).map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::server::{CloseReason, Disconnect};

    #[test]
    fn a_frame_one_byte_past_a_line_becomes_an_error_with_the_same_id() {
        let written = |bytes: usize| {
            let reason = CloseReason::Quit;
            let message = "x".repeat(bytes);
            let response = Response::to(Some(Re::Number(7)), Disconnect { reason, message });
            String::from_utf8(response.encode()).unwrap()
        };
        let longest = SERVER_LINE_BYTES_MAX - written(0).len();
        assert_eq!(written(longest).len(), SERVER_LINE_BYTES_MAX);
        assert!(
            written(longest + 1).starts_with(r#"{"type":"error","re":7,"code":"line_too_long""#)
        );
    }
}

//! Errors over HTTP. The body is an `error` frame, and its error code determines the HTTP status. Webhook senders,
//! which expect Slack-style responses, get plain text instead.

use std::time::Duration;

use axum::body::Body;
use axum::http::{HeaderName, HeaderValue, Response, StatusCode, header};
use axum::response::IntoResponse;
use chat_gateway::switchboard::add_field;
use chat_protocol::{ErrorCode, Refusal, ServerFrame};
use serde::Deserialize;

/// The `Retry-After` of status 503, if the error names no delay.
const RETRY_AFTER: Duration = Duration::from_secs(5);

/// The error response to an HTTP request.
#[derive(Debug)]
pub struct HttpError {
    status: StatusCode,
    /// The `error` frame that the response contains, as JSON.
    frame: String,
    retry_after: Option<Duration>,
    /// Further headers that the standard requires with this status.
    headers: Vec<(HeaderName, &'static str)>,
}

impl HttpError {
    /// Creates an error. The `code` determines the HTTP status.
    pub fn new(code: ErrorCode, message: impl Into<String>) -> HttpError {
        HttpError::from(Refusal::new(code, message))
    }

    pub fn with_status(self, status: StatusCode) -> HttpError {
        HttpError { status, ..self }
    }

    pub fn with_header(mut self, name: HeaderName, value: &'static str) -> HttpError {
        self.headers.push((name, value));
        self
    }

    /// Adds a field to the `error` frame. `value` is JSON.
    pub fn with_field(mut self, key: &str, value: &str) -> HttpError {
        self.frame = add_field(&self.frame, key, value);
        self
    }

    pub fn refusal(&self) -> Refusal {
        match ServerFrame::decode(&self.frame) {
            Ok(ServerFrame::Error(error)) => Refusal {
                retry_after_ms: error.retry_after_ms,
                ..Refusal::new(error.code, error.message)
            },
            _ => Refusal::new(ErrorCode::Internal, "the node's error cannot be read"),
        }
    }

    /// Returns the error if a node's answer is an `error` frame.
    pub fn from_error_frame(answer: &str) -> Option<HttpError> {
        #[derive(Deserialize)]
        struct Head {
            #[serde(rename = "type")]
            kind: String,
            code: Option<ErrorCode>,
            retry_after_ms: Option<u64>,
        }
        let head: Head = serde_json::from_str(answer).ok()?;
        (head.kind == "error").then(|| HttpError {
            status: status_for(head.code.unwrap_or(ErrorCode::Internal)),
            frame: answer.to_owned(),
            retry_after: head.retry_after_ms.map(Duration::from_millis),
            headers: Vec::new(),
        })
    }
}

impl HttpError {
    /// Returns the error as plain text, for webhook senders, which expect Slack-style responses. Most of them retry only
    /// after a 5xx, so a limit on connections gets 503. The app's rate limit keeps its 429.
    pub fn into_text_response(mut self) -> Response<Body> {
        let Refusal { code, message, .. } = self.refusal();
        if code == ErrorCode::TooManyConnections {
            self.status = StatusCode::SERVICE_UNAVAILABLE;
        }
        let status = self.status;
        let mut response = self.into_response();
        let mut text = (status, message).into_response();
        if let Some(after) = response.headers_mut().remove(header::RETRY_AFTER) {
            text.headers_mut().insert(header::RETRY_AFTER, after);
        }
        text
    }
}

impl From<Refusal> for HttpError {
    fn from(refusal: Refusal) -> HttpError {
        let status = status_for(refusal.code);
        let retry_after = refusal.retry_after_ms.map(Duration::from_millis);
        let frame = ServerFrame::from(refusal).encode();
        HttpError {
            status,
            frame: String::from_utf8_lossy(&frame).trim_end().to_owned(),
            retry_after,
            headers: Vec::new(),
        }
    }
}

impl IntoResponse for HttpError {
    fn into_response(self) -> Response<Body> {
        let mut response = json_response(self.status, self.frame);
        let is_unavailable = self.status == StatusCode::SERVICE_UNAVAILABLE;
        if let Some(after) = self.retry_after.or(is_unavailable.then_some(RETRY_AFTER)) {
            // The header takes whole seconds. Rounding up keeps clients from retrying too early.
            let seconds = after.as_millis().div_ceil(1000).max(1).to_string();
            if let Ok(value) = HeaderValue::from_str(&seconds) {
                response.headers_mut().insert(header::RETRY_AFTER, value);
            }
        }
        let headers = response.headers_mut();
        if self.status == StatusCode::UNAUTHORIZED {
            headers.insert(header::WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        for (name, value) in self.headers {
            headers.insert(name, HeaderValue::from_static(value));
        }
        response
    }
}

/// Returns a JSON response that must not be cached.
pub fn json_response(status: StatusCode, body: String) -> Response<Body> {
    let headers = [
        (header::CONTENT_TYPE, "application/json; charset=utf-8"),
        (header::CACHE_CONTROL, "no-store"),
    ];
    (status, headers, body).into_response()
}

pub fn status_for(code: ErrorCode) -> StatusCode {
    match code {
        ErrorCode::BadJson
        | ErrorCode::BadFrame
        | ErrorCode::UnknownType
        | ErrorCode::NotUtf8
        | ErrorCode::BadName
        | ErrorCode::BadRoom
        | ErrorCode::EmptyText
        | ErrorCode::TextTooLong
        | ErrorCode::BadNonce => StatusCode::BAD_REQUEST,
        ErrorCode::LineTooLong => StatusCode::PAYLOAD_TOO_LARGE,
        ErrorCode::NotJoined | ErrorCode::BadPassword | ErrorCode::BadToken => {
            StatusCode::UNAUTHORIZED
        }
        ErrorCode::Forbidden | ErrorCode::NotInRoom => StatusCode::FORBIDDEN,
        ErrorCode::NoSuchRoom | ErrorCode::NoSuchMessage | ErrorCode::NoSuchUser => {
            StatusCode::NOT_FOUND
        }
        ErrorCode::NameTaken => StatusCode::CONFLICT,
        ErrorCode::RateLimited | ErrorCode::TooManyConnections => StatusCode::TOO_MANY_REQUESTS,
        ErrorCode::Unavailable | ErrorCode::Internal => StatusCode::SERVICE_UNAVAILABLE,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_from_the_node_is_passed_on_with_an_http_status() {
        let answer = r#"{"type":"error","re":3,"code":"rate_limited","message":"slow down","retry_after_ms":1200}"#;
        let error = HttpError::from_error_frame(answer).unwrap();
        assert_eq!(error.frame, answer);
        let response = error.into_response();
        assert_eq!(response.status(), StatusCode::TOO_MANY_REQUESTS);
        assert_eq!(response.headers()[header::RETRY_AFTER], "2");
        assert!(HttpError::from_error_frame(r#"{"type":"ok"}"#).is_none());
    }

    #[test]
    fn the_bridges_own_errors_have_the_format_of_a_nodes_errors() {
        let error = HttpError::new(ErrorCode::LineTooLong, "64 KiB at most");
        assert_eq!(error.status, StatusCode::PAYLOAD_TOO_LARGE);
        assert_eq!(
            error.frame,
            r#"{"type":"error","code":"line_too_long","message":"64 KiB at most"}"#
        );
    }

    #[test]
    fn a_passing_fault_asks_for_a_retry() {
        for (code, as_frame, as_text) in [
            (ErrorCode::Unavailable, 503, 503),
            (ErrorCode::Internal, 503, 503),
            (ErrorCode::TooManyConnections, 429, 503),
            (ErrorCode::RateLimited, 429, 429),
            (ErrorCode::BadToken, 401, 401),
        ] {
            let frame = HttpError::new(code, "why").into_response();
            let text = HttpError::new(code, "why").into_text_response();
            for (response, status) in [(frame, as_frame), (text, as_text)] {
                assert_eq!(response.status(), status, "{code:?}");
                let has_delay = response.headers().contains_key(header::RETRY_AFTER);
                assert_eq!(has_delay, status == 503, "{code:?}");
            }
        }
    }

    /// Checks that the table of statuses in `docs/PROTOCOL.md` lists every error code under the right HTTP status.
    #[test]
    fn the_http_statuses_match_the_protocol_page() {
        let page = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/PROTOCOL.md");
        let page = std::fs::read_to_string(page).unwrap();
        let table = page.split("| status | codes |").nth(1).unwrap();
        let rows = table
            .lines()
            .skip(2)
            .take_while(|line| line.starts_with('|'));
        let mut told = Vec::new();
        for row in rows {
            let (number, codes) = row[1..].split_once('|').unwrap();
            let number: u16 = number.trim().parse().unwrap();
            let quoted = codes.split('`').skip(1).step_by(2);
            for name in quoted {
                let Ok(code) = serde_json::from_value::<ErrorCode>(name.into()) else {
                    assert!(["Retry-After", "retry_after_ms"].contains(&name), "{name}");
                    continue;
                };
                // The table also lists `bad_frame` under statuses other than 400, for example for an unknown path.
                // Those errors do not get their status from `status_for`.
                if code != ErrorCode::BadFrame || number == 400 {
                    assert_eq!(status_for(code).as_u16(), number, "{name}");
                    told.push(code);
                }
            }
        }
        assert_eq!(told.len(), CODES, "each once");
    }

    /// The number of error codes, computed from the position of the last one.
    const CODES: usize = ErrorCode::Internal as usize + 1;
}

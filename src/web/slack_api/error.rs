//! Slack's errors. Their status is 200, unless the same call may succeed later: Slack's libraries repeat a call at any
//! other status.

use axum::body::Body;
use axum::http::{Response, StatusCode, header};
use axum::response::IntoResponse;
use chat_protocol::{ErrorCode, Refusal};
use serde_json::json;

use crate::http_error::{HttpError, json_response};

/// The pause before a retry, if the node names none.
const RETRY_AFTER_MS: u64 = 2_000;

#[derive(Debug)]
pub(super) struct ApiError {
    /// Slack's word for the error.
    name: &'static str,
    pub(super) refusal: Refusal,
}

impl ApiError {
    pub(super) fn new(name: &'static str, message: impl Into<String>) -> ApiError {
        ApiError {
            name,
            refusal: Refusal::new(ErrorCode::BadFrame, message),
        }
    }

    pub(super) fn invalid(message: impl Into<String>) -> ApiError {
        ApiError::new("invalid_arguments", message)
    }

    /// Gives the error another name if it has this code.
    pub(super) fn naming(mut self, code: ErrorCode, name: &'static str) -> ApiError {
        if self.refusal.code == code {
            self.name = name;
        }
        self
    }
}

impl From<Refusal> for ApiError {
    fn from(mut refusal: Refusal) -> ApiError {
        use ErrorCode as E;
        let name = match refusal.code {
            E::NotJoined | E::BadToken | E::BadPassword => "invalid_auth",
            E::Forbidden => "access_denied",
            E::BadRoom | E::NoSuchRoom | E::NotInRoom => "channel_not_found",
            E::NoSuchMessage => "message_not_found",
            E::NoSuchUser => "user_not_found",
            E::EmptyText => "no_text",
            E::TextTooLong => "msg_too_long",
            E::LineTooLong => "request_too_large",
            E::RateLimited | E::TooManyConnections => "ratelimited",
            E::UnknownType => {
                let message = "this call needs nodes of the bridge's version: upgrade them";
                refusal = Refusal::new(E::Unavailable, message);
                "service_unavailable"
            }
            E::Unavailable | E::Internal => "service_unavailable",
            _ => "invalid_arguments",
        };
        ApiError { name, refusal }
    }
}

impl From<HttpError> for ApiError {
    fn from(error: HttpError) -> ApiError {
        error.refusal().into()
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response<Body> {
        let status = match self.refusal.code {
            ErrorCode::RateLimited | ErrorCode::TooManyConnections => StatusCode::TOO_MANY_REQUESTS,
            ErrorCode::Unavailable | ErrorCode::Internal => StatusCode::SERVICE_UNAVAILABLE,
            _ => StatusCode::OK,
        };
        let messages = [format!("[ERROR] {}", self.refusal.message)];
        let body =
            json!({"ok": false, "error": self.name, "response_metadata": {"messages": messages}});
        let mut response = json_response(status, body.to_string());
        if status != StatusCode::OK {
            let seconds = self
                .refusal
                .retry_after_ms
                .unwrap_or(RETRY_AFTER_MS)
                .div_ceil(1000);
            response
                .headers_mut()
                .insert(header::RETRY_AFTER, seconds.max(1).into());
        }
        response
    }
}

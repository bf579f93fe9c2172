//! The arguments of a call. They come in the query, as JSON or as a form, and in a form each value is a text.

use std::time::Duration;

use axum::body::{Body, to_bytes};
use axum::http::request::Parts;
use axum::http::{HeaderMap, header};
use chat_common::json_text;
use chat_protocol::{Ts, Uid};
use multer::Multipart;
use serde_json::{Map, Value};
use tokio::time::timeout;

use super::error::ApiError;
use super::ids;
use crate::body;

/// Slack cuts a text at 40,000 characters, which fit into a form of this size unless most need escaping.
const BODY_BYTES_MAX: usize = 256 * 1024;

/// The usual and the greatest number of items on a page, as at Slack.
const LIMIT_DEFAULT: usize = 100;
const LIMIT_MAX: usize = 1_000;

pub(super) struct Arguments(Map<String, Value>);

impl Arguments {
    pub(super) async fn read(
        head: &Parts,
        body: Body,
        deadline: Duration,
    ) -> Result<Arguments, ApiError> {
        let query = form_urlencoded::parse(head.uri.query().unwrap_or_default().as_bytes());
        // Proxies log the query, so a token does not count there.
        let query = query.filter(|(name, _)| name != "token");
        let mut all = Map::from_iter(query.map(|(name, value)| (name.into_owned(), value.into())));
        match boundary(&head.headers) {
            Some(boundary) => {
                let bytes = timeout(deadline, to_bytes(body, BODY_BYTES_MAX)).await;
                let bytes = bytes.map_err(|_| body::too_slow())?;
                let bytes = bytes.map_err(|_| body::too_long(BODY_BYTES_MAX, ""))?;
                let mut form = Multipart::new(Body::from(bytes).into_data_stream(), boundary);
                while let Some(field) = form.next_field().await.map_err(bad_form)? {
                    let name = field.name().unwrap_or_default().to_owned();
                    let value = field.bytes().await.map_err(bad_form)?;
                    all.insert(name, String::from_utf8_lossy(&value).into());
                }
            }
            None => match body::read(BODY_BYTES_MAX, &head.headers, body, deadline)
                .await?
                .trim()
            {
                "" => {}
                text => all.extend(serde_json::from_str::<Map<_, _>>(text).map_err(|error| {
                    ApiError::new(
                        "invalid_json",
                        format!("the body is neither a JSON object nor a form: {error}"),
                    )
                })?),
            },
        }
        Ok(Arguments(all))
    }

    /// Returns `None` for an empty text too.
    pub(super) fn text(&self, name: &str) -> Option<String> {
        match self.0.get(name)? {
            Value::Null => None,
            Value::String(text) => Some(text.clone()).filter(|text| !text.is_empty()),
            other => Some(other.to_string()),
        }
    }

    pub(super) fn required(&self, name: &str) -> Result<String, ApiError> {
        self.text(name)
            .ok_or_else(|| ApiError::invalid(format!("missing required field: {name}")))
    }

    pub(super) fn flag(&self, name: &str) -> Option<bool> {
        self.text(name)
            .map(|text| text == "1" || text.eq_ignore_ascii_case("true"))
    }

    pub(super) fn number(&self, name: &str) -> Result<Option<u64>, ApiError> {
        let number = self.text(name).map(|text| text.parse()).transpose();
        number.map_err(|_| ApiError::invalid(format!("{name} is a whole number")))
    }

    pub(super) fn limit(&self) -> Result<usize, ApiError> {
        let limit = self.number("limit")?.filter(|limit| *limit > 0);
        Ok(limit.map_or(LIMIT_DEFAULT, |limit| LIMIT_MAX.min(limit as usize)))
    }

    pub(super) fn ts(&self, name: &str) -> Result<Option<Ts>, ApiError> {
        let parse = |text: String| {
            let message = format!("{name} is a time such as 1798507240.670498");
            ids::parse_ts(&text).ok_or_else(|| ApiError::invalid(message))
        };
        self.text(name).map(parse).transpose()
    }

    /// Reads the `next_cursor` of the previous page.
    pub(super) fn cursor<T>(
        &self,
        parse: impl Fn(&str) -> Option<T>,
    ) -> Result<Option<T>, ApiError> {
        let invalid = || {
            ApiError::new(
                "invalid_cursor",
                "send the next_cursor of the previous answer unchanged",
            )
        };
        self.text("cursor")
            .map(|text| parse(&text).ok_or_else(invalid))
            .transpose()
    }

    /// Reads the cursor of a list of people.
    pub(super) fn user_cursor(&self) -> Result<Option<String>, ApiError> {
        self.cursor(|text| Some(Uid::parse(text).ok()?.to_string()))
    }

    pub(super) fn required_ts(&self, name: &str) -> Result<Ts, ApiError> {
        self.required(name)?;
        Ok(self.ts(name)?.unwrap_or(Ts(0)))
    }

    /// Returns an array, which a form has as a text of JSON.
    pub(super) fn list(&self, name: &str) -> Result<Vec<Value>, ApiError> {
        let list = self
            .text(name)
            .map(|text| serde_json::from_str(&json_text::repair(text.as_bytes())))
            .transpose();
        let list = list
            .map_err(|error| ApiError::invalid(format!("{name} is not a JSON array: {error}")))?;
        Ok(list.unwrap_or_default())
    }

    /// Returns the same hash for a call and for its retry.
    pub(super) fn hash(&self, token: &str) -> blake3::Hash {
        blake3::hash(serde_json::json!([token, self.0]).to_string().as_bytes())
    }
}

/// Returns the boundary if the body is `multipart/form-data`.
pub(super) fn boundary(headers: &HeaderMap) -> Option<String> {
    multer::parse_boundary(headers.get(header::CONTENT_TYPE)?.to_str().ok()?).ok()
}

pub(super) fn bad_form(error: impl std::fmt::Display) -> ApiError {
    ApiError::new(
        "invalid_form_data",
        format!("the form cannot be read: {error}"),
    )
}

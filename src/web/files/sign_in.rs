//! Lets a link to a private file open in a browser. A link sends no token. So in place of a refusal, the browser gets a
//! small page, which trades the token that the web app has saved for the cookie, and loads the link again.

use axum::body::Body;
use axum::http::request::Parts;
use axum::http::{Method, Response, StatusCode, header};
use axum::response::IntoResponse;

const SCRIPT_PATH: &str = "/files/sign-in.js";

pub(super) fn script(request: &Parts) -> Option<Response<Body>> {
    let headers = [
        (header::CONTENT_TYPE, "text/javascript; charset=utf-8"),
        (header::CACHE_CONTROL, "no-cache"),
    ];
    let is_asked = request.method == Method::GET && request.uri.path() == SCRIPT_PATH;
    is_asked.then(|| (headers, include_str!("sign_in.js")).into_response())
}

/// A cookie of the browser's former user leads to 404, so that gets the page too.
pub(super) fn in_place_of_refusal(request: &Parts, answer: Response<Body>) -> Response<Body> {
    let accepted = request.headers.get(header::ACCEPT);
    let accepted = accepted.and_then(|accepted| accepted.to_str().ok());
    let is_navigation = request.method == Method::GET
        && accepted.is_some_and(|accepted| accepted.contains("text/html"));
    let status = answer.status();
    if !is_navigation || !matches!(status, StatusCode::UNAUTHORIZED | StatusCode::NOT_FOUND) {
        return answer;
    }
    let headers = [
        (header::CONTENT_TYPE, "text/html; charset=utf-8"),
        (header::CACHE_CONTROL, "no-store"),
        (header::WWW_AUTHENTICATE, "Bearer"),
    ];
    (status, headers, include_str!("sign_in.html")).into_response()
}

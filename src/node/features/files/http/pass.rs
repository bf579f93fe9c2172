//! The cookie with which a browser reads files, because a link or an `<img>` cannot send a token.
//!
//! Browsers send cookies to every port of a host. So the pass has a key of its own, and opens nothing but files.

use chat_protocol::Refusal;
use chat_protocol::presence::UserRecord;
use http::{StatusCode, header};

use super::access::{bearer, check_token, no_token};
use super::{FileRequest, FileResponse, response, set_header};
use crate::accounts::tokens::{TokenUser, Tokens};
use crate::features::sign_in::issue_token;

/// Handles `POST /files/pass`.
pub(super) fn set(request: &FileRequest) -> Result<FileResponse, Refusal> {
    let user = bearer(request)?.ok_or_else(no_token)?;
    let now = request.shared.now();
    let record = UserRecord {
        uid: user.uid,
        name: user.name,
        claimed_at: user.claimed_at,
        last_seen: now,
    };
    let pass = issue_token(&request.shared, &passes(request), &record, user.sign_in);
    Ok(with_cookie(request, &pass))
}

/// Handles `DELETE /files/pass`.
pub(super) fn clear(request: &FileRequest) -> FileResponse {
    with_cookie(request, "; Max-Age=0")
}

/// Returns the user of the request's cookie. A pass that no longer counts is like none.
pub(super) fn holder(request: &FileRequest) -> Option<TokenUser> {
    let start = format!("{}=", cookie_name(request));
    let headers = request.head.headers.get_all(header::COOKIE).iter();
    // Another program's cookie need not be ASCII.
    let cookies = headers.flat_map(|list| list.as_bytes().split(|byte| *byte == b';'));
    let cookies = cookies.filter_map(|cookie| std::str::from_utf8(cookie).ok());
    let mut own = cookies.filter_map(|cookie| cookie.trim().strip_prefix(&start));
    own.find_map(|pass| check_token(&request.shared, &passes(request), pass).ok())
}

/// The cookie has no `Path`, so the browser takes that of the request, whatever a proxy has put before it.
fn with_cookie(request: &FileRequest, value: &str) -> FileResponse {
    let mut cookie = format!("{}={value}; HttpOnly; SameSite=Lax", cookie_name(request));
    if request
        .web_url()
        .is_some_and(|web_url| web_url.origin().starts_with("https:"))
    {
        cookie += "; Secure";
    }
    let mut response = response(StatusCode::NO_CONTENT, "");
    set_header(&mut response, header::SET_COOKIE, &cookie);
    set_header(&mut response, header::CACHE_CONTROL, "no-store");
    response
}

/// The name tells chats on the same host apart.
fn cookie_name(request: &FileRequest) -> String {
    format!("chat-files-{}", request.shared.config.secret.fingerprint())
}

fn passes(request: &FileRequest) -> Tokens {
    Tokens::for_file_passes(&request.shared.config.secret)
}

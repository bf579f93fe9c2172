//! `GET /calendar/TOKEN.ics`: a person's shifts, for a calendar program. The node checks the token, and writes the text.

use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{Response, header};
use axum::response::IntoResponse;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::{ErrorCode, Refusal};
use tokio::time::timeout;

use crate::app::App;
use crate::http_error::HttpError;

/// Maximum calendars that the node works on for this bridge. The link takes only so many questions, and a flood of these
/// must leave room for sign-ons and for the buttons of pages.
pub const ASKS_MAX: usize = 2;

/// How long a request waits for its turn.
const TURN_WAIT: Duration = Duration::from_secs(10);

/// A token has a user's id and 64 digits. A much longer text would not fit into a line of the link.
const TOKEN_BYTES_MAX: usize = 200;

pub async fn serve(State(app): State<Arc<App>>, Path(file): Path<String>) -> Response<Body> {
    let token = file.strip_suffix(".ics").unwrap_or(&file);
    let token = &token[..token.floor_char_boundary(TOKEN_BYTES_MAX)];
    let headers = [
        (header::CONTENT_TYPE, "text/calendar; charset=utf-8"),
        (header::CACHE_CONTROL, "private, no-cache"),
    ];
    match ask_in_turn(&app, token.to_owned()).await {
        Ok(ics) => (headers, ics).into_response(),
        Err(refusal) => HttpError::from(refusal).into_text_response(),
    }
}

async fn ask_in_turn(app: &App, token: String) -> Result<String, Refusal> {
    let busy = || {
        let message = "too many calendars are being fetched; try again in a moment";
        Refusal::new(ErrorCode::Unavailable, message)
    };
    let waiting = Arc::clone(&app.calendar_turns).acquire_owned();
    let turn = timeout(TURN_WAIT, waiting).await.map_err(|_| busy())?;
    let gateway = Arc::clone(&app.gateway);
    // The node works on if the visitor hangs up, so the turn has to last too.
    let asking = app.tasks.spawn_boxed(async move {
        let _turn = turn;
        gateway.calendar(token).await
    });
    asking.await.map_err(|_| busy())?
}

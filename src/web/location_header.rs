//! The header of a redirect whose target repeats a part of the request.

use http::header::{HeaderName, LOCATION};
use percent_encoding::{CONTROLS, utf8_percent_encode};

/// A script may send a path or a query in raw UTF-8, which a header cannot carry.
pub(crate) fn location(target: &str) -> [(HeaderName, String); 1] {
    [(LOCATION, utf8_percent_encode(target, CONTROLS).to_string())]
}

#[cfg(test)]
mod tests {
    use axum::response::IntoResponse;

    use super::*;

    #[test]
    fn raw_letters_are_encoded_and_encoded_ones_stay() {
        let response = location("https://chat.example/hook/x?room=büro&by=%C3%A9").into_response();
        assert_eq!(
            response.headers()[LOCATION],
            "https://chat.example/hook/x?room=b%C3%BCro&by=%C3%A9"
        );
    }
}

//! Sets and removes the user's profile picture. The runtime reads and scales the image.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use chat_protocol::request;

use crate::model::files::FileJob;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::people::directory;
use crate::text::dragged_paths;

pub fn choose(state: &mut State, typed: &str) -> Outcome {
    state.check_online()?;
    let Ok([path]) = <[String; 1]>::try_from(dragged_paths::parse_typed(typed)) else {
        return Err("which image? /picture PATH, or /picture off".to_owned());
    };
    state.files.jobs.push_back(FileJob::OwnPicture(path));
    Ok(())
}

pub fn scaled(state: &mut State, jpeg: Result<Vec<u8>, String>) {
    let sent = jpeg.and_then(|jpeg| {
        let data = Some(BASE64_STANDARD.encode(jpeg));
        save(state, data, "your picture is set")
    });
    if let Err(why) = sent {
        state.flash_news(why);
    }
}

pub fn remove(state: &mut State) -> Outcome {
    save(state, None, "your picture is removed")
}

fn save(state: &mut State, data: Option<String>, done: &'static str) -> Outcome {
    let asking = state.ask_node(request::SetPicture { data });
    asking.then(move |state, changed| {
        state.show_flash(done);
        directory::update(state, changed.people)
    })
}

//! Draws the state. Nothing here changes the state, and every text from other users or from a node passes through
//! [`sanitize`](super::text::sanitize).

mod attention;
mod card;
mod command_list;
mod composer;
mod drawing;
mod factor_prompt;
mod files;
mod heading;
pub mod help;
mod key_question;
mod link;
mod lost_room;
mod message_list;
mod messages;
pub mod monitor;
mod name_prompt;
mod opening;
mod people;
mod picker;
mod reactions;
mod rooms;
mod search;
mod selected_message;
mod status;
mod switcher;

use ratatui::Frame;
use ratatui::layout::Position;

use super::layout::split_rows;
use super::model::panel::Panel;
use super::model::state::{Overlay, State};
use crate::rows::screen;

pub(crate) use attention::thread_count_area;
pub(crate) use status::room_tab_at;

pub fn draw(state: &State, frame: &mut Frame<'_>) {
    state.links.on_screen.begin_screen();
    draw_parts(state, frame);
    if screen::has_page_on_bottom_line(state) {
        let bottom_line = frame.area().rows().next_back().unwrap_or_default();
        attention::draw_urgent(state, bottom_line, frame.buffer_mut());
    }
    state.links.on_screen.end_screen(frame.buffer_mut());
    // A bare text has the terminal's own colours.
    if !matches!(state.panel, Some(Panel::Text(..))) {
        state.theme.fill(frame.buffer_mut());
    }
}

fn draw_parts(state: &State, frame: &mut Frame<'_>) {
    if state.monitor.open {
        monitor::draw(state, frame.area(), frame.buffer_mut());
        draw_overlay(state, None, frame);
        return;
    }
    let parts = screen::screen_regions(state);
    rooms::draw(state, parts.rooms, frame.buffer_mut());
    heading::draw(state, parts.topic, frame.buffer_mut());

    if !screen::covers_urgent_line(state) {
        attention::draw_urgent(state, screen::urgent_line(&parts), frame.buffer_mut());
    }
    messages::draw(state, parts.messages, frame.buffer_mut());
    if let Some(beside) = screen::room_beside_thread(state) {
        heading::draw_beside_thread(state, beside, frame.buffer_mut());
        messages::draw_beside_thread(state, beside, frame.buffer_mut());
    }
    people::draw(state, parts.people, frame.buffer_mut());
    command_list::draw(state, parts.messages, frame.buffer_mut());
    messages::draw_notice(state, parts.notice, frame.buffer_mut());
    let file_rows = state.file_rows().min(parts.aside.height);
    let [context, attached] = split_rows(parts.aside, [parts.aside.height - file_rows, file_rows]);
    composer::draw_context(state, context, frame.buffer_mut());
    files::draw_attached(state, attached, frame.buffer_mut());
    let cursor = composer::draw(state, parts.composer, frame.buffer_mut());
    status::draw(state, parts.status, frame.buffer_mut());
    draw_overlay(state, cursor, frame);
}

/// Draws the open panel and the open overlay over the rest of the screen. Also sets the cursor.
fn draw_overlay(state: &State, cursor: Option<Position>, frame: &mut Frame<'_>) {
    let cursor = match &state.panel {
        None => cursor,
        Some(Panel::Image(viewer)) => {
            files::draw_viewer(state, viewer, frame.buffer_mut());
            None
        }
        Some(Panel::KeyQuestion(key, _)) => {
            key_question::draw(state, key, frame.area(), frame.buffer_mut());
            None
        }
        Some(Panel::SecondFactor(prompt)) => {
            factor_prompt::draw(state, prompt, frame.area(), frame.buffer_mut())
        }
        Some(Panel::Threads(threads)) => {
            attention::draw_threads(state, threads, frame.buffer_mut());
            None
        }
        Some(Panel::Admin(panel)) => {
            let layout = crate::admin::layout::screen(state, panel);
            frame.render_widget(ratatui::widgets::Clear, frame.area());
            drawing::draw_lines(layout.lines, frame.area(), frame.buffer_mut());
            layout.cursor
        }
        Some(Panel::Links(links)) => opening::draw_list(state, links, frame.buffer_mut()),
        Some(Panel::Text(view, _)) => {
            opening::draw_text(state, view, frame.buffer_mut());
            None
        }
        Some(Panel::Card(shown)) => {
            card::draw(state, shown, frame.area(), frame.buffer_mut());
            None
        }
        Some(Panel::Messages(list)) => {
            message_list::draw(state, list, frame.buffer_mut());
            None
        }
    };
    let cursor = match &state.overlay {
        Overlay::None => cursor,
        Overlay::Help { row } => {
            help::draw(state, *row, frame.area(), frame.buffer_mut());
            None
        }
        Overlay::LostRoom { text, .. } => {
            lost_room::draw(state, text, frame.area(), frame.buffer_mut());
            None
        }
        Overlay::Link(new) => {
            link::draw(state, new, frame.area(), frame.buffer_mut());
            None
        }
        Overlay::Name {
            input,
            is_suggestion,
            why,
        } => {
            let area = frame.area();
            let buffer = frame.buffer_mut();
            name_prompt::draw(state, input, *is_suggestion, why, area, buffer)
        }
        Overlay::Password(prompt) => {
            name_prompt::draw_password(state, prompt, frame.area(), frame.buffer_mut())
        }
        Overlay::Switcher(switcher) => switcher::draw(state, switcher, frame.buffer_mut()),
        Overlay::Search => search::draw(state, frame.buffer_mut()),
        Overlay::Reactions(over) => reactions::draw(state, over, frame.buffer_mut()),
    };
    if let Some(cursor) = cursor {
        frame.set_cursor_position(cursor);
    }
}

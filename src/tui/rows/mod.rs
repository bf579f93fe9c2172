//! Turns a room's timeline into rows of the screen, and finds the rows that are visible.

mod addressees;
pub(super) mod file_rows;
mod footer_rows;
pub(super) mod list_rows;
mod name_column;
mod quote_rows;
mod reaction_rows;
pub(super) mod screen;
pub(super) mod scrolling;
mod table_layout;
pub(super) mod text_renderer;
pub(super) mod timeline_view;
pub(super) mod viewport;

//! Former names of public items. Programs that were written with them still compile; new code uses the current names.
//!
//! Each module in these files holds the former names of one public module, which imports them with a glob.

pub mod requests;
pub mod shared_type_names;
pub mod signatures;
pub mod tui;
pub mod tui_fields;
pub mod tui_monitor;

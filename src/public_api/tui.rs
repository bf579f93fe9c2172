//! The terminal client.

pub use chat_tui::{
    Config, KeptFiles, TerminalError, attention, commands, composer, edge, event, keymap, keys,
    layout, monitor, near, reacting, reaction_picker, room, run, runtime, sanitize, search,
    selection, shown, state, switcher, terminal, theme, timeline, update, view,
};

//! Settings from options, variables and files, and the folders and the secret that they name.
//!
//! An option is defined once, beside its command. `--help`, the environment variables, the configuration file and the
//! documentation all use that definition: every option `--some-thing` of a program also has an environment variable
//! (`CHAT_NODE_SOME_THING`) and a key in the configuration file (`some-thing` in the table `[node]`). [`config_layers`]
//! adds them.

pub(super) mod address;
pub(super) mod bundle;
mod config_file;
pub(super) mod config_layers;
pub(super) mod dirs;
mod ignored_settings;
mod option_values;
pub(super) mod path_expansion;
pub(super) mod secret;
pub(super) mod shared_options;
pub(super) mod value_parsers;

//! Settings from options, variables and files, and the folders and the secret that they name.

pub(super) mod address;
pub(crate) mod bundle;
pub(super) mod config_file;
pub(super) mod config_layers;
pub(super) mod dirs;
mod ignored_settings;
mod option_groups;
pub(super) mod option_values;
pub(super) mod path_expansion;
pub(super) mod secret;
pub(super) mod usage_hints;
pub(super) mod value_parsers;

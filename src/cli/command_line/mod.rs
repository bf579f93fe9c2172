//! Reads the command line of `chat`, and explains it: short forms, help, and hints after a mistake. The tests here
//! generate the reference, and check the commands in the manual.

pub(super) mod help;
mod hints;
#[cfg(test)]
mod manual;
pub(super) mod option_groups;
#[cfg(test)]
mod reference;
pub(super) mod spellings;
pub(super) mod usage_hints;

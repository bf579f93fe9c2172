//! Tests signing in: passwords, codes, devices, keys and single sign-on, and how access ends.

pub mod access;
mod accounts;
mod codes_and_passwords;
mod devices_and_apps;
mod expiry;
mod former_users;
mod login;
mod single_sign_on;
pub mod ssh_keys;

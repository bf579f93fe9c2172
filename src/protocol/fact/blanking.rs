//! The private values that nodes erase from stored changes, once those values cannot count any more.

use super::Change;

impl Change {
    /// Returns the change without its password hash or personal data; `None` for a kind that nodes never erase.
    pub fn blank(&self) -> Option<Change> {
        let mut blank = self.clone();
        match &mut blank {
            Change::Password { hash, .. } => hash.0 = String::new(),
            Change::Profile {
                full_name,
                status,
                status_until,
                ..
            } => {
                *full_name = None;
                *status = None;
                *status_until = None;
            }
            Change::NotifySettings {
                words,
                ignore,
                quiet,
                zone,
                ..
            } => {
                *words = None;
                *ignore = None;
                *quiet = None;
                *zone = None;
            }
            Change::NotifyTarget { to, .. } => *to = None,
            Change::Picture { data, .. } => *data = None,
            Change::CallSettings {
                bare_names,
                urgent_when_quiet,
                alarms_when_quiet,
                ..
            } => {
                *bare_names = None;
                *urgent_when_quiet = None;
                *alarms_when_quiet = None;
            }
            Change::SignOn(sign_on) => {
                sign_on.subject = String::new();
                sign_on.person_hash = None;
            }
            Change::SshKey { key, .. } => *key = None,
            Change::ImportedProfile(profile) => {
                profile.full_name = None;
                profile.email = None;
            }
            _ => return None,
        }
        Some(blank)
    }
}

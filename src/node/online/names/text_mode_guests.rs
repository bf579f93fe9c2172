//! The names of guests without a token, who are recognised by their IP address.

use std::net::IpAddr;

use chat_protocol::presence::UserRecord;
use chat_protocol::{Refusal, Ts, Uid, UserName};

use super::{Claimant, Names, Stay};
use crate::online::presence::Presence;

impl Names {
    /// Gives a name to a guest who uses text mode (for example `telnet`) from the IP address `from`. Text-mode guests
    /// have no token with which they could reclaim their name. So when such a guest disconnects, the next text-mode
    /// guest from the same address may take the name at once.
    ///
    /// # Errors
    /// `name_taken`, which suggests a free name.
    pub fn claim_in_text_mode(
        &mut self,
        uid: &Uid,
        name: &UserName,
        from: IpAddr,
        presence: &Presence,
        now: Ts,
    ) -> Result<UserRecord, Refusal> {
        let by = Claimant {
            uid,
            from: Some(from),
        };
        let record = self.claim_by(by, name, Stay::Kept, presence, now)?;
        if let Some(known) = self.users.get_mut(uid) {
            known.text_mode_address = Some(from);
        }
        Ok(record)
    }

    /// Notes the address for those bearers of the name whom `is_from` knows to have come from there.
    pub(crate) fn recognise_address(
        &mut self,
        name: &UserName,
        from: IpAddr,
        is_from: impl Fn(&Uid) -> bool,
    ) {
        for uid in self.by_key.get(&name.key()).into_iter().flatten() {
            if let Some(known) = self.users.get_mut(uid).filter(|_| is_from(uid)) {
                known.text_mode_address = Some(from);
            }
        }
    }
}

//! Finds the open alerts of a group. An index leaves out the ended ones, so their number does not matter.

use std::collections::BTreeMap;

use chat_protocol::register::AlertGroup;
use chat_protocol::requests::Firing;
use chat_protocol::{Nonce, Uid};

use crate::store::{Reader, StoreError};

impl Reader {
    /// Returns them by the nonces of their messages.
    pub(crate) fn open_alerts(
        &self,
        group: &AlertGroup,
    ) -> Result<BTreeMap<Nonce, Vec<Firing>>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT DISTINCT uid FROM soft_reads INDEXED BY open_alerts
             WHERE substr(uid, 1, 2) = '0a' AND length(uid) = 32 AND seq < 1 << 60 AND uid > ?1 AND uid < ?1 || '~'",
        )?;
        let mut open: BTreeMap<Nonce, Vec<Firing>> = BTreeMap::new();
        for dummy in select.query_map([&group.prefix], |row| row.get::<_, String>(0))? {
            let dummy = Uid::parse(&dummy?).map_err(StoreError::damaged("an alert's key"))?;
            if let Some((message, alert)) = self.register(&group.register(dummy))?.0 {
                open.entry(message).or_default().push(alert);
            }
        }
        Ok(open)
    }
}

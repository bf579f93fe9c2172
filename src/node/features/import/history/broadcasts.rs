//! Marks the imported replies that were also sent to the room. The mark is a register, and no event of the import's log.

use chat_protocol::register::Register;
use chat_protocol::{MessageId, Refusal};

use super::ids::ImportIds;
use crate::features::{retention, threads};
use crate::shared::Shared;
use crate::store::Reader;

/// `replies` have the ids that follow from their source. It also marks those that an earlier import has stored.
pub(super) async fn mark(shared: &Shared, replies: Vec<MessageId>) -> Result<(), Refusal> {
    if replies.is_empty() {
        return Ok(());
    }
    let ids = ImportIds {
        undone: retention::undone_imports(shared),
    };
    let read = move |reader: &Reader| {
        let mut rows = Vec::new();
        for source in &replies {
            if let Some((id, room)) = ids.find_message(reader, source)?
                && let Some(reply) = reader.message(&id)?.filter(|reply| !reply.deleted)
            {
                rows.push(Register::broadcast(room, &id).broadcast_row(reply.ts));
            }
        }
        Ok(rows)
    };
    let rows = shared.store.read(read).await?;
    threads::show_broadcasts(shared, &shared.store_rows(rows).await?).await;
    Ok(())
}

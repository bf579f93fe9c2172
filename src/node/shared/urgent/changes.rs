//! Stores the facts that make a message urgent and that resolve it, for a request or for a heartbeat.

use chat_common::lock::lock;
use chat_protocol::fact::on_call::PageCause;
use chat_protocol::fact::{Author, Change};
use chat_protocol::{ErrorCode, MessageId, Refusal, RoomKey, Uid};

use crate::shared::Shared;

impl Shared {
    pub(crate) fn check_may_page(&self, uid: &Uid, room: &RoomKey) -> Result<(), Refusal> {
        if self.accounts.look(|accounts| accounts.is_guest(uid)) {
            let message = "a guest cannot page anybody: set a password, or use an app's token";
            return Err(Refusal::new(ErrorCode::Forbidden, message));
        }
        self.access().check_may_write(uid, room)
    }

    pub(crate) async fn make_urgent(
        &self,
        id: MessageId,
        room: RoomKey,
        people: Vec<Uid>,
        cause: PageCause,
    ) -> Result<(), Refusal> {
        self.mark_as_paged(&cause.groups).await?;
        let urgent = Change::Urgent {
            id,
            room,
            people,
            since: Some(self.now()),
            cause,
        };
        self.decide(Author::Machine, "", vec![urgent])
            .await
            .map(drop)
    }

    /// The phones that it has paged get a quiet notification, unless another message tells them what has happened.
    pub(crate) async fn resolve_urgent(
        &self,
        id: &MessageId,
        is_told_elsewhere: bool,
    ) -> Result<(), Refusal> {
        let resolved = Change::UrgentResolved { id: id.clone() };
        self.decide(Author::Machine, "", vec![resolved]).await?;
        if !is_told_elsewhere {
            let now = self.now();
            lock(&self.notifier.pager).note_resolved(id, now);
        }
        Ok(())
    }

    /// This is a fact of its own, because those of urgent messages leave the memory.
    pub(crate) async fn mark_as_paged(&self, groups: &[String]) -> Result<(), Refusal> {
        let new = groups.iter().filter(|name| {
            !self
                .accounts
                .look(|accounts| accounts.groups.was_paged(name))
        });
        let changes = Vec::from_iter(new.map(|name| Change::GroupPaged { name: name.clone() }));
        if !changes.is_empty() {
            self.decide(Author::Machine, "", changes).await?;
        }
        Ok(())
    }
}

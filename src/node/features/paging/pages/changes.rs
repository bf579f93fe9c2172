//! Stores the facts that make a message urgent and that resolve it, for a request or for a heartbeat.

use chat_common::lock::lock;
use chat_protocol::fact::on_call::PageCause;
use chat_protocol::fact::{Author, Change};
use chat_protocol::{ErrorCode, MessageId, Refusal, RoomKey, Uid};

use crate::accounts::facts::Urgent;
use crate::features::paging::Paging;

impl Paging<'_> {
    pub(in crate::features::paging) fn check_may_page(
        &self,
        uid: &Uid,
        room: &RoomKey,
    ) -> Result<(), Refusal> {
        if self.shared.accounts.read(|accounts| accounts.is_guest(uid)) {
            let message = "a guest cannot page anybody: set a password, or use an app's token";
            return Err(Refusal::new(ErrorCode::Forbidden, message));
        }
        self.shared.access().check_may_write(uid, room)
    }

    pub(in crate::features::paging) async fn make_urgent(
        &self,
        id: MessageId,
        room: RoomKey,
        people: Vec<Uid>,
        mut cause: PageCause,
    ) -> Result<(), Refusal> {
        self.mark_as_paged(&cause.groups).await?;
        // Without groups, `people` has the same.
        if cause.groups.is_empty() {
            cause.named.clear();
        }
        let urgent = Change::Urgent {
            id,
            room,
            people,
            since: Some(self.shared.now()),
            cause: PageCause {
                rings_on: true,
                ..cause
            },
        };
        self.shared
            .decide(Author::Machine, "", vec![urgent])
            .await
            .map(drop)
    }

    /// Adds `rings_on` or `alerts` to a page that a program of the previous release has made.
    pub(in crate::features::paging) async fn adopt(
        &self,
        page: &Urgent,
        cause: PageCause,
    ) -> Result<(), Refusal> {
        let urgent = Change::Urgent {
            id: page.id.clone(),
            room: page.room.clone(),
            people: page.people.clone(),
            since: Some(page.since),
            cause,
        };
        self.shared
            .decide(Author::Machine, "", vec![urgent])
            .await
            .map(drop)
    }

    /// The phones that it has paged get a quiet notification, unless another message tells them what has happened.
    pub(in crate::features::paging) async fn resolve_urgent(
        &self,
        page: &Urgent,
        by: Option<Uid>,
        is_told_elsewhere: bool,
    ) -> Result<(), Refusal> {
        let id = page.id.clone();
        let resolved = Change::UrgentResolved { id, by };
        self.shared
            .decide(Author::Machine, "", vec![resolved])
            .await?;
        if !is_told_elsewhere {
            let now = self.shared.now();
            let wait = self.wait_of(page);
            lock(&self.state.pager).note_resolved(&page.id, &wait.id, now);
        }
        Ok(())
    }

    /// This is a fact of its own, because those of urgent messages leave the memory.
    pub(in crate::features::paging) async fn mark_as_paged(
        &self,
        groups: &[String],
    ) -> Result<(), Refusal> {
        let new = groups.iter().filter(|name| {
            !self
                .shared
                .accounts
                .read(|accounts| accounts.groups.was_paged(name))
        });
        let changes = Vec::from_iter(new.map(|name| Change::GroupPaged { name: name.clone() }));
        if !changes.is_empty() {
            self.shared.decide(Author::Machine, "", changes).await?;
        }
        Ok(())
    }
}

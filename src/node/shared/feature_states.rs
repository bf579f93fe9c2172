//! Keeps the state of each feature that has one, and hands it out. Only the feature itself can look inside.

use std::sync::Arc;

use super::Shared;
use crate::config::Config;
use crate::features::apps::AppState;
use crate::features::files::Files;
use crate::features::notifications::NotificationState;
use crate::features::paging::{Paging, PagingState};
use crate::features::sign_in::SignInState;
use crate::features::team::TeamState;
use crate::features::trial::TrialState;
use crate::features::unread::UnreadState;
use crate::store::Store;

pub(super) struct FeatureStates {
    apps: AppState,
    files: Arc<Files>,
    notifications: NotificationState,
    paging: PagingState,
    sign_in: SignInState,
    team: TeamState,
    trial: TrialState,
    unread: UnreadState,
}

impl FeatureStates {
    pub(super) fn new(config: &Config, store: &Store) -> FeatureStates {
        FeatureStates {
            apps: AppState::new(config.rate),
            files: Files::new(config, store.clone()),
            notifications: NotificationState::default(),
            paging: PagingState::new(config.rate),
            sign_in: SignInState::default(),
            team: TeamState::default(),
            trial: TrialState::default(),
            unread: UnreadState::new(),
        }
    }
}

impl Shared {
    pub(crate) fn apps(&self) -> &AppState {
        &self.features.apps
    }

    pub(crate) fn files(&self) -> &Arc<Files> {
        &self.features.files
    }

    pub(crate) fn notifications(&self) -> &NotificationState {
        &self.features.notifications
    }

    pub(crate) fn paging(&self) -> Paging<'_> {
        Paging::new(self, &self.features.paging)
    }

    pub(crate) fn sign_in(&self) -> &SignInState {
        &self.features.sign_in
    }

    pub(crate) fn team(&self) -> &TeamState {
        &self.features.team
    }

    pub(crate) fn trial(&self) -> &TrialState {
        &self.features.trial
    }

    pub(crate) fn unread(&self) -> &UnreadState {
        &self.features.unread
    }
}

//! An online user, as reported by the nodes on which the user has sessions.

use std::sync::Arc;

use chat_protocol::names::NameKey;
use chat_protocol::presence::Face;

use crate::online::presence::user_rooms::UserRooms;

#[derive(Debug)]
pub(super) struct OnlineUser {
    pub(super) face: Face,
    pub(super) name_key: NameKey,
    pub(super) reports: NodeReports,
    /// For each room, the number of nodes on which the user is in that room.
    pub(super) nodes_by_room: UserRooms,
}

/// A user's name and away state as reported by each node on which the user has sessions. The visible state is merged
/// from these reports. A lost node's report is removed, so that the remaining nodes all compute the same state.
#[derive(Debug)]
pub(super) enum NodeReports {
    /// The user has sessions only on the node with this name. That node's report is stored in `OnlineUser::face`.
    One(Arc<str>),
    Many(Vec<(Arc<str>, Face)>),
}

impl OnlineUser {
    /// Returns the name and the away state that `node` has reported of the user, if the user has sessions on that node.
    pub(super) fn report(&self, node: &str) -> Option<&Face> {
        match &self.reports {
            NodeReports::One(only) => (**only == *node).then_some(&self.face),
            NodeReports::Many(reports) => {
                let mut reports = reports.iter();
                reports.find_map(|(name, face)| (**name == *node).then_some(face))
            }
        }
    }

    /// Records the name and the away state that a node has reported of the user. Returns the state merged from the
    /// reports of all nodes.
    pub(super) fn set_report(&mut self, node: &Arc<str>, face: &Face) -> Face {
        let reports = match &mut self.reports {
            NodeReports::One(only) if only == node => return face.clone(),
            NodeReports::One(only) => {
                self.reports = NodeReports::Many(vec![(Arc::clone(only), self.face.clone())]);
                return self.set_report(node, face);
            }
            NodeReports::Many(reports) => reports,
        };
        match reports.iter_mut().find(|(name, _)| name == node) {
            Some((_, report)) => report.clone_from(face),
            None => reports.push((Arc::clone(node), face.clone())),
        }
        merge_reports(reports).unwrap_or_else(|| face.clone())
    }

    /// Removes the report of a node that has no more sessions of the user. Returns the name and the away state that
    /// result from the other nodes' reports, or `None` if no report is left.
    pub(super) fn remove_report(&mut self, node: &Arc<str>) -> Option<Face> {
        let reports = match &mut self.reports {
            NodeReports::One(only) if only == node => return None,
            NodeReports::One(_) => return Some(self.face.clone()),
            NodeReports::Many(reports) => reports,
        };
        reports.retain(|(name, _)| name != node);
        let face = merge_reports(reports);
        if let [(only, _)] = &reports[..] {
            self.reports = NodeReports::One(Arc::clone(only));
        }
        face
    }
}

fn merge_reports(reports: &[(Arc<str>, Face)]) -> Option<Face> {
    let mut reports = reports.iter().map(|(_, report)| report);
    let mut face = reports.next()?.clone();
    for report in reports {
        face.merge(report);
    }
    Some(face)
}

//! `group`: a group of users, written to `/etc/group` and `/etc/gshadow` without a helper program.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::{Error, LackKind, Result};
use crate::host::{Files, Host};
use crate::resource::effects::{Effects, Foreseen};
use crate::resource::interaction::Interaction;
use crate::resource::property::read::Block;
use crate::resource::property::{Ensure, properties};
use crate::resource::retire::{
    Collector, Declaration, Dropped, Entry, Finder, Found, NEVER, Ownership, Retire, Site, Verdict,
};
use crate::resource::system::accounts::{Action, File, Rules, Tables, check_name};
use crate::resource::system::manifests::Manifests;
use crate::resource::system::settings;
use crate::resource::things::{Detail, Things, key};
use crate::resource::undo::Undo;
use crate::resource::{
    Common, Context, Deltas, DesiredState, Details, Difference, Done, Doubt, Planned, ProviderInfo,
    Resource, RunCache, Writes, member,
};
use crate::text::passwd::{ID, MEMBERS};
use crate::value::Text;
use crate::yaml::Node;

properties! {
    /// Manages a group of users.
    ///
    /// ```yaml
    ///     - group:
    ///         - media: {gid: 2000, members: [ann]}
    /// ```
    ///
    /// ## Numbers
    ///
    /// If you reinstall a system and keep /home, a new primary group takes the `gid` of its
    /// users' homes. The same run must manage those users, and their homes must share one free
    /// `gid`. ccm warns if a home's dotfiles have another `gid`.
    ///
    /// Other groups are numbered in the order of their creation. So give `gid` to a group that
    /// owns shared files, and list it first.
    pub(crate) struct Group {
        /// the wanted state
        ensure: Ensure = Ensure::Present,
        /// the number; by default the next free one in the range of /etc/login.defs that no home in
        /// /home has. If it changes, files keep the old number
        gid: Option<i32>,
        /// users that are members; others stay as they are
        members: Vec<Text>,
        /// take the number of a new group from those for services, usually below 1000
        system: bool = false,
    }
}

/// The current and desired content of the account files.
#[derive(Debug, PartialEq)]
pub(crate) struct State {
    found: Tables,
    wanted: Tables,
    exists: bool,
}

/// Whether a group of the run has this `gid`.
fn is_declared(gid: u32, manifests: &Manifests, host: &dyn Host) -> bool {
    let has_gid = |group: &Group| group.gid.map(i32::unsigned_abs) == Some(gid);
    manifests.all().any(|manifest| {
        let all = manifest.resources.iter();
        all.filter(|resource| resource.kind.name == Group::NAME && resource.common.gives("gid"))
            .filter_map(|group| group.preview(&manifest.world, host).ok())
            .any(|ready| ready.own().is_some_and(has_gid))
    })
}

impl Resource for Group {
    const NAME: &'static str = "group";
    type Provider = ProviderInfo;
    const PROVIDERS: &'static [ProviderInfo] = &[ProviderInfo::own("posix")];
    type State = State;
    type Action = Action;

    fn check(read: &mut Self, common: &Common, block: &Block<'_>) -> Result<()> {
        // Check only the syntax of member names: the users may be created later, or come from a
        // directory service.
        let is_separator = |letter: char| letter.is_control() || ":, ".contains(letter);
        if let Some(name) = read
            .members
            .iter()
            .find(|name| name.is_empty() || name.contains(is_separator))
        {
            return Err(block.fault(
                "members",
                format!("{:?} is not the name of a user", &**name),
            ));
        }
        check_name(&common.name).map_err(|text| common.name_fault(text))
    }

    fn observe(&self, cx: &Context<'_, Self>, host: &dyn Host) -> Result<State> {
        let name = &*cx.common.name;
        let found = Tables::read(cx.cache, host)?;
        self.require_whole_removal(cx.common, &found)?;
        let mut wanted = found.clone();
        self.change(name, &mut wanted, cx.cache, host)?;
        wanted.require_apart(&found, cx.common, host)?;
        let exists = found.entry(File::Group, name).is_some();
        Ok(State {
            found,
            wanted,
            exists,
        })
    }

    fn decide(&self, _: &Context<'_, Self>, seen: &State) -> Option<Action> {
        (seen.found != seen.wanted).then_some(match (self.ensure, seen.exists) {
            (Ensure::Absent, _) => Action::Remove,
            (Ensure::Present, true) => Action::Change,
            (Ensure::Present, false) => Action::Create,
        })
    }

    fn undo(&self, _: &Context<'_, Self>, seen: &State, _: &Action, _: &dyn Host) -> Result<Undo> {
        Ok(Undo::of_accounts(seen.found != seen.wanted))
    }

    fn carry_out(&self, cx: &Context<'_, Self>, _: &Action, host: &mut dyn Host) -> Result<Done> {
        let _lock = host.lock_accounts()?;
        let State { found, wanted, .. } = self.observe(cx, host)?;
        wanted.write(&FILES, &found, host)?;
        Ok(Done::default())
    }

    fn difference(
        &self,
        cx: &Context<'_, Self>,
        _: &Action,
        host: &dyn Host,
    ) -> Option<Difference> {
        let state = self.observe(cx, host).ok()?;
        Some(state.wanted.difference(&state.found, host))
    }

    fn warnings(&self, _: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Vec<String> {
        let is_unclear = seen.exists && self.ensure == Ensure::Absent && !self.members.is_empty();
        let text = "`ensure: absent` removes the whole group; to remove one member, set `only_groups` on \
             that user";
        Vec::from_iter(is_unclear.then(|| text.into()))
    }

    fn deltas(
        &self,
        cx: &Context<'_, Self>,
        seen: &State,
        action: &Action,
        _: &dyn Host,
        deltas: &mut Deltas,
    ) {
        match action {
            Action::Create => deltas.act("create", ""),
            Action::Remove => deltas.act("remove", ""),
            Action::Change => {
                let [old, new] = [&seen.found, &seen.wanted].map(|tables| {
                    tables
                        .entry(File::Group, &cx.common.name)
                        .unwrap_or_default()
                });
                deltas.value("gid", old.text(ID), new.text(ID));
                deltas.value("members", old.text(MEMBERS), new.text(MEMBERS));
                deltas.or_name("members in /etc/gshadow");
            }
        }
    }

    fn dry_run_message(&self, action: &Action) -> Cow<'static, str> {
        let text = match action {
            Action::Create => "Would have created the group",
            Action::Change => "Would have changed the group",
            Action::Remove => "Would have removed the group",
        };
        text.into()
    }

    fn doubt(&self, cx: &Context<'_, Self>, seen: &State) -> Option<Doubt> {
        let is_moot = !seen.exists && self.decide(cx, seen).is_none();
        is_moot.then_some(Doubt::Missing)
    }

    fn state_name(seen: &State) -> Text {
        if seen.exists { "present" } else { "absent" }.into()
    }

    fn details(&self, cx: &Context<'_, Self>, seen: &State, _: &dyn Host) -> Details {
        let name = &*cx.common.name;
        let entry = seen.found.entry(File::Group, name);
        let fields = [
            member("name", Some(name)),
            member("gid", entry.map(|entry| entry.text(ID))),
            member("members", entry.map(|entry| entry.text(MEMBERS))),
        ];
        Details::of(&fields)
    }
}

impl Interaction for Group {
    const DONE: &'static str = "is created";

    fn things(&self, common: &Common, _: Detail, _: &dyn Files, to: &mut Things) {
        let name = &*common.name;
        to.system_entry("group", name, "", self.ensure);
        if self.ensure == Ensure::Present {
            (self.members.iter()).for_each(|user| to.membership(user, name));
        }
    }

    /// The number of a new group depends on the users who return to their homes.
    fn needs_later(&self, common: &Common, cache: &RunCache, host: &dyn Host) -> bool {
        self.ensure == Ensure::Present
            && self.gid.is_none()
            && matches!(host.group(&common.name), Ok(None))
            && cache.run.orphans.has_homes(host).unwrap_or_default()
    }

    fn effects(&self, change: &Foreseen<'_>, to: &mut Effects) {
        to.names.push(format!("group {}", change.common.name));
    }

    fn writes(&self, _: &Context<'_, Self>, host: &dyn Host, to: &mut Writes) -> Result<()> {
        Tables::list(&FILES, host, to)
    }

    fn desired_state(&self, common: &Common, _: Option<&dyn Files>, to: &mut DesiredState) {
        let (name, is_present) = (&*common.name, self.ensure == Ensure::Present);
        to.flag(settings::account(Self::NAME, name), is_present);
        to.entry(File::Group.path(), "accounts", is_present);
        if !is_present {
            return;
        }
        if let Some(gid) = self.gid {
            to.value(format!("`gid` of group {name}"), gid.to_string());
        }
        for member in &self.members {
            to.member(&settings::groups_of(member), name, true);
        }
    }

    fn edited(
        &self,
        common: &Common,
        _: &str,
        old: &[u8],
        _: Option<&dyn Files>,
    ) -> Option<Vec<u8>> {
        Some(settings::with_account(
            old,
            &common.name,
            self.ensure == Ensure::Present,
        ))
    }

    fn may_create(name: &str, missing: &str) -> bool {
        // A number may be that of any new group.
        missing
            .strip_prefix("group ")
            .is_some_and(|group| group == name || group.parse::<u32>().is_ok())
    }
}

/// The group itself always stays, so that its number does. `user` retires the memberships.
impl Retire for Group {
    fn declare(&self, to: &mut Collector<'_>) {
        let name = &*to.common().name;
        if self.ensure == Ensure::Present {
            to.add(Declaration::new(Self::NAME, name, &[], Ownership::Never));
            (self.members.iter()).for_each(|user| to.add_membership(user, name));
        }
    }

    fn find(entry: &Entry, finder: &Finder<'_>) -> Result<Option<Found>> {
        let tables = Tables::read(finder.cache, finder.host)?;
        let found = tables.entry(File::Group, &entry.name);
        Ok(found.map(|_| Found::with([key(&[Self::NAME, &entry.name])])))
    }

    fn verdict(_: &Dropped, _: &Site, _: &Finder<'_>) -> Verdict {
        Verdict::Stays(NEVER)
    }

    fn retirement(_: &Dropped, _: &[Dropped], _: &Site, _: &Finder<'_>) -> Result<Planned> {
        Err(Error::invalid(NEVER))
    }
}

impl Group {
    /// Refuses `absent` beside a list of only some members, which reads like their removal. An
    /// expression may also give `present`, and `defaults` serve other entries too.
    fn require_whole_removal(&self, common: &Common, tables: &Tables) -> Result<()> {
        let is_literal = || {
            common.node("ensure").and_then(Node::text) == Some("absent")
                && common.written("members").is_some()
        };
        let is_unclear = self.ensure == Ensure::Absent && !self.members.is_empty() && is_literal();
        let Some(entry) = tables
            .entry(File::Group, &common.name)
            .filter(|_| is_unclear)
        else {
            return Ok(());
        };
        let is_listed = |user: &str| self.members.iter().any(|member| **member == *user);
        let other = entry.list(MEMBERS).find(|user| !is_listed(user));
        other.map_or(Ok(()), |other| {
            let text = format!(
                "`ensure: absent` would remove the whole group, also for {other}: if you mean \
                 that, remove `members`. To remove one member, set `only_groups` on that user"
            );
            Err(Error::invalid(text).about("members"))
        })
    }

    fn change(
        &self,
        name: &str,
        tables: &mut Tables,
        cache: &RunCache,
        host: &dyn Host,
    ) -> Result<()> {
        let old_gid = tables
            .entry(File::Group, name)
            .map(|entry| entry.text(ID).to_string());
        if self.ensure == Ensure::Absent {
            if let Some(user) = old_gid.and_then(|gid| tables.user_of_group(&gid)) {
                let text = format!("group {name} is the primary group of user {user}");
                return Err(
                    Error::invalid(text).lacking(LackKind::Removal, &format!("user#{user}"))
                );
            }
            tables.remove(File::Group, name);
            tables.remove(File::Gshadow, name);
            return Ok(());
        }
        match (old_gid, self.gid) {
            (None, Some(gid)) => tables.add_group(name, tables.require_free(File::Group, gid)?),
            (None, None) => {
                let manifests = cache.run.manifests.borrow();
                let is_declared = &|gid| is_declared(gid, &manifests, host);
                let leftovers = cache
                    .run
                    .orphans
                    .for_group(name, is_declared, cache, host)?;
                let rules = Rules::read(host)?;
                let gid = match rules.former_id(File::Group, self.system, tables, &leftovers, host)
                {
                    Some(gid) => gid,
                    None => rules.free_id(File::Group, self.system, tables, &leftovers, host)?,
                };
                tables.add_group(name, gid);
            }
            (Some(old), Some(gid)) if old != gid.to_string() => {
                let new = tables.require_free(File::Group, gid)?.to_string();
                tables.move_users(&old, &new);
                tables.set(File::Group, name, ID, &new);
            }
            (Some(_), _) => {}
        }
        let members: Vec<&str> = self.members.iter().map(|name| &**name).collect();
        tables.join(name, &members);
        Ok(())
    }
}

/// The account files in write order. `/etc/group` is last, so that after an interruption the next
/// run still finds the old GID there.
const FILES: [File; 3] = [File::Passwd, File::Gshadow, File::Group];

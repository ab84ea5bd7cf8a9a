//! Each kind of slip has a wrong site, and the nearest right one. `site` has what they demand.

mod checks;
mod cron;
mod documents;
mod effect;
mod keys;
mod late_roles;
mod lists;
mod names;
mod order;
mod read_values;
mod site;
mod text;
mod types;
mod unwritten;
mod values;
